package io.muster.api.v3.auth;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.muster.api.v3.TestClient;
import io.muster.api.v3.TestStream;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.Map;
import java.util.stream.Stream;

/// Calls of the Auth service, with requests in protobuf's text format.
final class AuthCalls {
    private AuthCalls() {}

    /// The settings of these flags, with cheap passwords.
    static V3Settings settings(String... flags) throws StartFailure {
        return ServerConfig.parse(
                        Stream.concat(Stream.of("--bcrypt-cost=4"), Stream.of(flags))
                                .toList(),
                        Map.of())
                .v3();
    }

    static <Q extends Message> Q request(Class<Q> type, String text) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }

    static void call(TestClient client, Class<? extends Message> type, String text) {
        client.call(request(type, text), Message.class);
    }

    static AuthenticateRequest credentials(String name, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    static TestClient login(TestClient client, String name, String password) {
        return client.withToken(client.call(credentials(name, password), AuthenticateResponse.class)
                .getToken());
    }

    /// Adds a user with the password `pw`, which may read and write the key of its name.
    static void addUser(TestClient root, String name) {
        call(root, AuthUserAddRequest.class, "name: '" + name + "' password: 'pw'");
        call(root, AuthRoleAddRequest.class, "name: '" + name + "'");
        call(
                root,
                AuthRoleGrantPermissionRequest.class,
                "name: '%s' perm { permType: READWRITE key: '%s' }".formatted(name, name));
        call(root, AuthUserGrantRoleRequest.class, "user: '%s' role: '%s'".formatted(name, name));
    }

    /// Adds root with the password `pw`, and enables auth.
    static void enable(TestClient client) {
        addUser(client, "root");
        call(client, AuthEnableRequest.class, "");
    }

    /// Expects the stream to end, before any further response, in the way that makes clients open a new one.
    static void assertMustResume(TestStream<WatchRequest, WatchResponse> watch, V3Error cause) {
        Result<WatchResponse> next = watch.nextOrError();
        assertTrue(
                next instanceof Result.Failed<WatchResponse> failed
                        && failed.error().code() == V3Error.Code.UNAVAILABLE
                        && failed.error().text().endsWith(cause.text()),
                next::toString);
    }

    static Message get(String key) {
        return request(RangeRequest.class, "key: '" + key + "'");
    }
}
