package io.muster.keyspace.server.etcd;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The users and roles of etcd's v3 store. The log also has the requests that etcd denied, so replaying it needs
/// the permissions.
final class V3Auth {
    private static final String ROOT = "root";
    private static final long READ = 0;
    private static final long WRITE = 1;

    // Fields of a request in the log.
    private static final int ENABLE = 1000;
    private static final int DISABLE = 1011;
    private static final int USER_ADD = 1100;
    private static final int USER_DELETE = 1101;
    private static final int USER_GRANT = 1104;
    private static final int USER_REVOKE = 1105;
    private static final int ROLE_ADD = 1200;
    private static final int ROLE_DELETE = 1201;
    private static final int ROLE_GRANT = 1203;
    private static final int ROLE_REVOKE = 1204;

    private final Map<String, Set<String>> users = new TreeMap<>();
    private final Map<String, Map<V3Range, Long>> roles = new HashMap<>();
    private boolean enabled;

    void load(BoltFile db) throws IOException {
        db.forEach("auth", item -> {
            if (item.key().toStringUtf8().equals("authEnabled")) {
                enabled = !item.value().equals(ByteString.copyFrom(new byte[1]));
            }
        });
        db.forEach("authUsers", item -> {
            Set<String> granted = new HashSet<>();
            new ProtoFields(item.value()).repeated(3).forEach(role -> granted.add(role.toStringUtf8()));
            users.put(item.key().toStringUtf8(), granted);
        });
        db.forEach("authRoles", item -> {
            Map<V3Range, Long> permissions = new HashMap<>();
            for (ByteString permission : new ProtoFields(item.value()).repeated(2)) {
                grant(permissions, new ProtoFields(permission));
            }
            roles.put(item.key().toStringUtf8(), permissions);
        });
    }

    boolean isEnabled() {
        return enabled;
    }

    List<String> users() {
        return List.copyOf(users.keySet());
    }

    /// Applies a request from the log, if it changes users or roles and `user` may do that.
    void apply(ProtoFields request, String user) throws IOException {
        if (!mayDoAll(user)) {
            return;
        }
        if (request.has(ENABLE)) {
            enabled |= rolesOf(ROOT).contains(ROOT);
        } else if (request.has(DISABLE)) {
            enabled = false;
        } else if (request.has(USER_ADD) && !request.message(USER_ADD).text(1).isEmpty()) {
            users.putIfAbsent(request.message(USER_ADD).text(1), new HashSet<>());
        } else if (request.has(USER_DELETE)
                && !isProtected(request.message(USER_DELETE).text(1))) {
            users.remove(request.message(USER_DELETE).text(1));
        } else if (request.has(USER_GRANT)) {
            ProtoFields grant = request.message(USER_GRANT);
            if (grant.text(2).equals(ROOT) || roles.containsKey(grant.text(2))) {
                rolesOf(grant.text(1)).add(grant.text(2));
            }
        } else if (request.has(USER_REVOKE)) {
            ProtoFields revoke = request.message(USER_REVOKE);
            if (!isProtected(revoke.text(1)) || !isProtected(revoke.text(2))) {
                rolesOf(revoke.text(1)).remove(revoke.text(2));
            }
        } else {
            applyToRoles(request);
        }
    }

    /// Whether the permissions of the user's roles together cover the range.
    boolean permits(String user, V3Range range, boolean write) {
        if (mayDoAll(user)) {
            return true;
        }
        List<V3Range> granted = new ArrayList<>();
        for (String role : rolesOf(user)) {
            permissionsOf(role).forEach((keys, type) -> {
                if (type != (write ? READ : WRITE)) {
                    granted.add(keys);
                }
            });
        }
        granted.sort(Comparator.comparing(V3Range::start, V3Range.ORDER));
        ByteString uncovered = range.start();
        for (V3Range keys : granted) {
            if (keys.contains(uncovered)) {
                ByteString end = keys.end();
                if (end == null || !range.contains(end)) {
                    return true;
                }
                uncovered = end;
            }
        }
        return false;
    }

    private void applyToRoles(ProtoFields request) throws IOException {
        if (request.has(ROLE_ADD)) {
            roles.putIfAbsent(request.message(ROLE_ADD).text(1), new HashMap<>());
        } else if (request.has(ROLE_DELETE)) {
            String role = request.message(ROLE_DELETE).text(1);
            if (!isProtected(role) && roles.remove(role) != null) {
                users.values().forEach(granted -> granted.remove(role));
            }
        } else if (request.has(ROLE_GRANT)) {
            ProtoFields grant = request.message(ROLE_GRANT);
            grant(permissionsOf(grant.text(1)), grant.message(2));
        } else if (request.has(ROLE_REVOKE)) {
            ProtoFields revoke = request.message(ROLE_REVOKE);
            permissionsOf(revoke.text(1)).remove(V3Range.of(revoke.bytes(2), revoke.bytes(3)));
        }
    }

    private static void grant(Map<V3Range, Long> permissions, ProtoFields permission) {
        permissions.put(V3Range.of(permission.bytes(2), permission.bytes(3)), permission.number(1));
    }

    private boolean mayDoAll(String user) {
        return !enabled || rolesOf(user).contains(ROOT);
    }

    private boolean isProtected(String name) {
        return enabled && name.equals(ROOT);
    }

    // Changes to an unknown user or role have no effect.
    private Set<String> rolesOf(String user) {
        return users.getOrDefault(user, new HashSet<>());
    }

    private Map<V3Range, Long> permissionsOf(String role) {
        return roles.getOrDefault(role, new HashMap<>());
    }
}
