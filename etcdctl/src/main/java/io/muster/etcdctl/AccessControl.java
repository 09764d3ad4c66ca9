package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.common.bytes.JsonWriter;
import io.muster.keyspace.wire.AccessJson;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.V2Request;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The `user`, `role` and `auth` commands, over `/v2/auth`.
///
/// @param inBoth whether to ask for new users and roles, and for authentication, in v3 too
/// @param disablesBoth whether to ask for the end of v3's authentication along with v2's
record AccessControl(AdminClient api, Terminal terminal, boolean inBoth, boolean disablesBoth) {
    private static final String USERS = "/v2/auth/users";
    private static final String ROLES = "/v2/auth/roles";

    void listUsers() throws CommandFailure {
        for (AccessJson.User user : api.ask(HttpRequest.get(USERS), AccessJson::readUsers)) {
            terminal.printLine(user.name());
        }
    }

    void showUser(String name) throws CommandFailure {
        AccessJson.User user = api.ask(HttpRequest.get(user(name)), AccessJson::readUser);
        StringBuilder roles = new StringBuilder("Roles: ");
        user.roles().forEach(role -> roles.append(' ').append(role));
        terminal.printLine("User: " + user.name() + "\n" + roles);
    }

    // The API gives an existing user the new password, so this must first check that there is none.
    void addUser(String pair) throws CommandFailure {
        int colon = pair.indexOf(':');
        String name = colon < 0 ? pair : pair.substring(0, colon);
        if (api.exists(user(name))) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "User " + name + " already exists");
        }
        api.ask(shared(withPassword(new Credentials(name, colon < 0 ? newPassword() : pair.substring(colon + 1)))));
        terminal.printLine("User " + name + " created");
    }

    void removeUser(String name) throws CommandFailure {
        change(HttpRequest.delete(user(name)));
        terminal.printLine("User " + name + " removed");
    }

    // The API creates an unknown user, so this must first check that there is one.
    void changePassword(String name) throws CommandFailure {
        api.ask(HttpRequest.get(user(name)), AccessJson::readUser);
        api.ask(withPassword(new Credentials(name, newPassword())));
        terminal.printLine("Password updated");
    }

    void changeRoles(String name, String word, List<String> roles) throws CommandFailure {
        JsonWriter json = new JsonWriter().open().member("user", name);
        json.member("roles").raw("null");
        json.member(word, roles, JsonWriter::string).close();
        api.ask(HttpRequest.json("PUT", user(name), json.toByteArray()));
        terminal.printLine("User " + name + " updated");
    }

    void listRoles() throws CommandFailure {
        for (AccessJson.Role role : api.ask(HttpRequest.get(ROLES), AccessJson::readRoles)) {
            terminal.printLine(role.name());
        }
    }

    void showRole(String name) throws CommandFailure {
        AccessJson.Role role = api.ask(HttpRequest.get(role(name)), AccessJson::readRole);
        StringBuilder lines = new StringBuilder("Role: ").append(role.name()).append("\nKV Read:");
        role.read().forEach(pattern -> lines.append("\n\t").append(pattern));
        lines.append("\nKV Write:");
        role.write().forEach(pattern -> lines.append("\n\t").append(pattern));
        terminal.printLine(lines.toString());
    }

    void addRole(String name) throws CommandFailure {
        if (api.exists(role(name))) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Role " + name + " already exists");
        }
        JsonWriter json = new JsonWriter().open().member("role", name);
        permissions(json, "permissions", List.of(), List.of());
        api.ask(shared(HttpRequest.json("PUT", role(name), json.close().toByteArray())));
        terminal.printLine("Role " + name + " created");
    }

    void removeRole(String name) throws CommandFailure {
        change(HttpRequest.delete(role(name)));
        terminal.printLine("Role " + name + " removed");
    }

    void changePermissions(String name, String word, List<String> read, List<String> write) throws CommandFailure {
        JsonWriter json = new JsonWriter().open().member("role", name);
        permissions(json, "permissions", List.of(), List.of());
        permissions(json, word, read, write);
        api.ask(HttpRequest.json("PUT", role(name), json.close().toByteArray()));
        terminal.printLine("Role " + name + " updated");
    }

    void setEnabled(boolean enabled) throws CommandFailure {
        change(
                enabled
                        ? shared(HttpRequest.put("/v2/auth/enable"))
                        : HttpRequest.delete("/v2/auth/enable" + (disablesBoth ? "?" + ApiUse.IN_BOTH : "")));
    }

    private void change(HttpRequest request) throws CommandFailure {
        String notice = api.ask(request).header(ApiUse.NOTICE_HEADER);
        if (!notice.isEmpty()) {
            terminal.printError(notice);
        }
    }

    private HttpRequest shared(HttpRequest request) {
        return inBoth ? request.to(request.target() + "?" + ApiUse.IN_BOTH) : request;
    }

    private String newPassword() throws CommandFailure {
        String password = terminal.secret("New password: ");
        if (password.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, "a password is needed, on standard input or at the prompt");
        }
        return password;
    }

    private static HttpRequest withPassword(Credentials user) {
        return HttpRequest.json("PUT", user(user.user()), body(user, user.password()))
                .showing(new String(body(user, "***"), StandardCharsets.UTF_8));
    }

    private static byte[] body(Credentials user, String password) {
        JsonWriter json = new JsonWriter().open().member("user", user.user()).member("password", password);
        json.member("roles").raw("null");
        return json.close().toByteArray();
    }

    private static void permissions(JsonWriter json, String name, List<String> read, List<String> write) {
        json.member(name).open().member("kv").open();
        json.member("read", read, JsonWriter::string).member("write", write, JsonWriter::string);
        json.close().close();
    }

    private static String user(String name) {
        return USERS + "/" + V2Request.encodePath(name);
    }

    private static String role(String name) {
        return ROLES + "/" + V2Request.encodePath(name);
    }
}
