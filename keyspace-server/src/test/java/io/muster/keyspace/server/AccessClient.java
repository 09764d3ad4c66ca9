package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.server.Servers.Place;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.SSLContext;

/// An HTTP client with one certificate, at one member or proxy.
record AccessClient(HttpClient http, Place to) implements AutoCloseable {
    AccessClient(SSLContext tls, Place to) {
        this(
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls)
                        .build(),
                to);
    }

    static String basic(String user, String password) {
        return "Basic " + base64(user + ":" + password);
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /// @param authorization empty for none
    /// @param body a form if it begins with `value=`, otherwise JSON with single quotes
    HttpRequest.Builder request(String authorization, String method, String path, String body) {
        var request = HttpRequest.newBuilder(URI.create(to.clientUrl() + path))
                .timeout(Duration.ofMinutes(1))
                .header(
                        "Content-Type",
                        body.startsWith("value=") ? "application/x-www-form-urlencoded" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return authorization.isEmpty() ? request : request.header("Authorization", authorization);
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    int status(String authorization, String method, String path, String body) throws IOException, InterruptedException {
        return send(request(authorization, method, path, body)).statusCode();
    }

    /// The body of a response that must be a success.
    String must(String authorization, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = send(request(authorization, method, path, body));
        assertEquals(2, response.statusCode() / 100, () -> method + " " + path + ": " + response.body());
        return response.body();
    }

    /// Adds the v3 users `root` and `app`, which may use the key `app`, and enables v3 authentication. Their password
    /// is `pw`.
    void enableV3() throws IOException, InterruptedException {
        must("", "POST", "/v3/auth/user/add", "{'name':'root','password':'pw'}");
        must("", "POST", "/v3/auth/user/grant", "{'user':'root','role':'root'}");
        must("", "POST", "/v3/auth/user/add", "{'name':'app','password':'pw'}");
        must("", "POST", "/v3/auth/role/add", "{'name':'app'}");
        must("", "POST", "/v3/auth/role/grant", "{'name':'app','perm':{'permType':2,'key':'YXBw'}}");
        must("", "POST", "/v3/auth/user/grant", "{'user':'app','role':'app'}");
        must("", "POST", "/v3/auth/enable", "{}");
    }

    /// The same for v2, where `app` may use `/app/*`, and guests nothing.
    void enableV2() throws IOException, InterruptedException {
        String root = basic("root", "pw");
        must(root, "PUT", "/v2/auth/users/root", "{'user':'root','password':'pw'}");
        must(
                root,
                "PUT",
                "/v2/auth/roles/app",
                "{'role':'app','permissions':{'kv':{'read':['/app/*'],'write':['/app/*']}}}");
        must(root, "PUT", "/v2/auth/users/app", "{'user':'app','password':'pw','roles':['app']}");
        must(root, "PUT", "/v2/auth/enable", "");
        must(root, "DELETE", "/v2/auth/roles/guest", "");
    }

    /// A v3 token; empty if the login is refused.
    String token(String user) throws IOException, InterruptedException {
        String body = send(request("", "POST", "/v3/auth/authenticate", "{'name':'" + user + "','password':'pw'}"))
                .body();
        return body.contains("\"token\"") ? body.replaceAll("(?s).*\"token\":\"([^\"]+)\".*", "$1") : "";
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
