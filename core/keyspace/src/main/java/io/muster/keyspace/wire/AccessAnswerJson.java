package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteSink;
import io.muster.common.bytes.JsonWriter;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessVerdict;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response bodies of `/v2/auth`, equal to those of etcd 2.3.8 to the byte. All but errors end with a
/// newline.
public final class AccessAnswerJson {
    private AccessAnswerJson() {}

    /// The response to a change; empty when there is nothing to show.
    public static byte[] write(AccessVerdict verdict) {
        return switch (verdict) {
            case AccessVerdict.Done _ -> new byte[0];
            case AccessVerdict.UserIs is -> userByNames(is.user());
            case AccessVerdict.RoleIs is -> role(is.role());
            case AccessVerdict.Refused refused -> MessageJson.write(refused.message());
        };
    }

    public static byte[] enabled(boolean enabled) {
        return line(new JsonWriter()
                .open()
                .member("enabled")
                .raw(Boolean.toString(enabled))
                .close());
    }

    /// A user with the full content of its roles.
    public static byte[] user(User user, List<Role> roles) {
        var json = new JsonWriter();
        write(json, user, roles);
        return line(json);
    }

    /// All users, each with its existing roles. Written piece by piece, because each user repeats its roles.
    public static void users(Access access, ByteSink to) {
        List<User> users = access.listedUsers();
        JsonWriter json = new JsonWriter(to).open();
        if (users.isEmpty()) {
            json.member("users").raw("null");
        } else {
            json.member("users", users, (out, user) -> write(out, user, held(access, user)));
        }
        json.close().raw("\n").drainTo(to);
    }

    public static byte[] role(Role role) {
        var json = new JsonWriter();
        write(json, role);
        return line(json);
    }

    /// All roles.
    public static void roles(Access access, ByteSink to) {
        new JsonWriter(to)
                .open()
                .member("roles", access.listedRoles(), AccessAnswerJson::write)
                .close()
                .raw("\n")
                .drainTo(to);
    }

    private static List<Role> held(Access access, User user) {
        return user.roleNames().stream()
                .flatMap(name -> access.role(name).stream())
                .toList();
    }

    private static byte[] userByNames(User user) {
        JsonWriter json = new JsonWriter().open().member("user", user.name());
        names(json, "roles", user.roles());
        return line(json.close());
    }

    private static void write(JsonWriter json, User user, List<Role> roles) {
        json.open().member("user", user.name());
        if (!roles.isEmpty()) {
            json.member("roles", roles, AccessAnswerJson::write);
        }
        json.close();
    }

    private static void write(JsonWriter json, Role role) {
        json.open().member("role", role.name());
        permissions(json, "permissions", role.permissions());
        if (role.grant() != null) {
            permissions(json, "grant", role.grant());
        }
        if (role.revoke() != null) {
            permissions(json, "revoke", role.revoke());
        }
        json.close();
    }

    private static void permissions(JsonWriter json, String name, Permissions permissions) {
        json.member(name).open().member("kv").open();
        names(json, "read", permissions.read());
        names(json, "write", permissions.write());
        json.close().close();
    }

    private static void names(JsonWriter json, String member, @Nullable List<String> names) {
        if (names == null) {
            json.member(member).raw("null");
        } else {
            json.member(member, names, JsonWriter::string);
        }
    }

    private static byte[] line(JsonWriter json) {
        return json.raw("\n").toByteArray();
    }
}
