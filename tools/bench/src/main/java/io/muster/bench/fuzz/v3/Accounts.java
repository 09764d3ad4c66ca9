package io.muster.bench.fuzz.v3;

import com.google.protobuf.Message;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthenticateRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What the fuzzer knows about the users, from etcd's replies.
final class Accounts {
    // From the tenth on, Muster delays logins, which would make a run depend on the clock.
    private static final int FAILED_LOGINS_MAX = 9;

    private final List<String> names = new ArrayList<>(List.of("user0", "user1", "user2"));
    private final Map<String, String> passwords = new HashMap<>();
    private final Map<String, Integer> failedLogins = new HashMap<>();
    private final Set<String> loggedIn = new HashSet<>();
    private int nextName = names.size();
    private boolean enabled;

    boolean enabled() {
        return enabled;
    }

    /// The names for users besides root, which need not exist.
    List<String> names() {
        return names;
    }

    Optional<String> password(String user) {
        return Optional.ofNullable(passwords.get(user));
    }

    /// Whether the user's last token is valid.
    boolean isLoggedIn(String user) {
        return loggedIn.contains(user);
    }

    boolean mayGuess(String user) {
        return failedLogins.getOrDefault(user, 0) < FAILED_LOGINS_MAX;
    }

    void rejected(Message request) {
        if (enabled && request instanceof AuthenticateRequest login && passwords.containsKey(login.getName())) {
            failedLogins.merge(login.getName(), 1, Integer::sum);
        }
    }

    void served(Message request) {
        switch (request) {
            case AuthEnableRequest _ -> enabled = true;
            case AuthDisableRequest _ -> {
                enabled = false;
                loggedIn.clear();
            }
            case AuthenticateRequest login -> loggedIn.add(login.getName());
            case AuthUserAddRequest user
            when !user.getOptions().getNoPassword() -> passwords.put(user.getName(), user.getPassword());
            case AuthUserChangePasswordRequest user -> {
                passwords.replace(user.getName(), user.getPassword());
                loggedIn.remove(user.getName());
            }
            case AuthUserDeleteRequest user -> {
                passwords.remove(user.getName());
                loggedIn.remove(user.getName());
                // A new name may guess again.
                names.replaceAll(name -> name.equals(user.getName()) ? "user" + nextName++ : name);
            }
            default -> {}
        }
    }
}
