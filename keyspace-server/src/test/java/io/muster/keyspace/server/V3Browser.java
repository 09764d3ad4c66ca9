package io.muster.keyspace.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.server.Servers.Place;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// Requests the v3 pages as a browser does, and calls the gateway to prepare and check them. In keys and values for
/// the gateway, each character is one byte.
final class V3Browser {
    private final Servers servers;
    private final Place place;
    String cookie = "";
    String token = "";

    V3Browser(Servers servers, Place place) {
        this.servers = servers;
        this.place = place;
    }

    /// The body of a page that must have this status.
    String get(int status, String address) throws IOException, InterruptedException {
        return expect(status, servers.send(page(address).build()));
    }

    /// Sends names and values as a form, and keeps the cookie of the response.
    HttpResponse<String> post(String path, String... fields) throws IOException, InterruptedException {
        HttpResponse<String> response = servers.send(form(path, fields).build());
        response.headers().firstValue("Set-Cookie").ifPresent(set -> cookie = set.split(";", -1)[0]);
        return response;
    }

    HttpRequest.Builder form(String path, String... fields) {
        StringJoiner body = new StringJoiner("&");
        for (int i = 0; i < fields.length; i += 2) {
            body.add(fields[i] + "=" + URLEncoder.encode(fields[i + 1], UTF_8));
        }
        return page(path)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(body.toString()));
    }

    String save(int status, String key, long revision, String value) throws IOException, InterruptedException {
        return expect(status, post("/kv/key", "action", "save", "key", key, "revision", "" + revision, "value", value));
    }

    String delete(int status, String key, long revision) throws IOException, InterruptedException {
        return expect(status, post("/kv/key", "action", "delete", "key", key, "revision", "" + revision));
    }

    String logIn(int status, String name, String password) throws IOException, InterruptedException {
        return expect(status, post("/kv/log-in", "name", name, "password", password));
    }

    /// Returns the revision.
    long put(String key, String value) throws IOException, InterruptedException {
        return api("kv/put", "{'key':'%s','value':'%s'}".formatted(base64(key), base64(value)))
                .at("/header/revision")
                .asLong();
    }

    JsonNode stored(String key) throws IOException, InterruptedException {
        return api("kv/range", "{'key':'" + base64(key) + "'}").at("/kvs/0");
    }

    String value(String key) throws IOException, InterruptedException {
        return new String(Base64.getDecoder().decode(stored(key).path("value").asText()), ISO_8859_1);
    }

    JsonNode api(String path, String json) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(expect(200, attempt(path, json)));
    }

    HttpResponse<String> attempt(String path, String json) throws IOException, InterruptedException {
        return servers.send(HttpRequest.newBuilder(URI.create(place.clientUrl() + "/v3/" + path))
                .header("Authorization", token)
                .POST(BodyPublishers.ofString(json.replace('\'', '"')))
                .build());
    }

    /// The first group of a pattern in a page, without HTML escapes.
    static String find(String page, String regex) {
        var match = Pattern.compile(regex, Pattern.DOTALL).matcher(page);
        assertTrue(match.find(), () -> regex + " is not in " + page);
        return Pattern.compile("&#x(\\w+);")
                .matcher(match.group(1).replace("&#39;", "'"))
                .replaceAll(entity -> Character.toString(Integer.parseInt(entity.group(1), 16)))
                .replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&quot;", "\"")
                .replace("&amp;", "&");
    }

    static void assertShows(String page, String... texts) {
        for (String text : texts) {
            assertTrue(page.contains(text), () -> text + " is not in " + page);
        }
    }

    static String base64(String bytes) {
        return Base64.getEncoder().encodeToString(bytes.getBytes(ISO_8859_1));
    }

    static String expect(int status, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), () -> response.uri() + ": " + response.body());
        return response.body();
    }

    private HttpRequest.Builder page(String address) {
        return HttpRequest.newBuilder(URI.create(place.clientUrl() + address))
                .header("Accept", "text/html")
                .header("Cookie", cookie);
    }
}
