package io.muster.offline.etcd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values that etcd itself writes beside the keys of clients: members, users and roles.
final class SystemJson {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private SystemJson() {}

    /// Reads a value; one that is missing has no members.
    static JsonNode parse(String text) throws IOException {
        if (text.isEmpty()) {
            return MissingNode.getInstance();
        }
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IOException("a value of etcd's own that is no JSON: " + e.getOriginalMessage(), e);
        }
    }

    /// A member's addresses as etcd writes them.
    static String addresses(List<String> peerUrls) {
        return MAPPER.createObjectNode()
                .set("peerURLs", MAPPER.valueToTree(peerUrls))
                .toString();
    }

    /// What a member publishes, as etcd writes it.
    static String attributes(String name, List<String> clientUrls) {
        return MAPPER.createObjectNode()
                .put("name", name)
                .set("clientURLs", MAPPER.valueToTree(clientUrls))
                .toString();
    }

    static User user(String name, String text) throws IOException {
        JsonNode user = parse(text);
        return new User(name, user.path("password").asText(""), optionalTexts(user.path("roles")));
    }

    static Role role(String name, String text) throws IOException {
        JsonNode role = parse(text);
        return new Role(
                name,
                permissions(role.path("permissions")),
                optionalPermissions(role.path("grant")),
                optionalPermissions(role.path("revoke")));
    }

    static List<String> texts(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(text -> texts.add(text.asText()));
        return texts;
    }

    private static @Nullable Permissions optionalPermissions(JsonNode node) {
        return node.isObject() ? permissions(node) : null;
    }

    private static Permissions permissions(JsonNode node) {
        JsonNode keys = node.path("kv");
        return new Permissions(optionalTexts(keys.path("read")), optionalTexts(keys.path("write")));
    }

    private static @Nullable List<String> optionalTexts(JsonNode list) {
        return list.isArray() ? texts(list) : null;
    }
}
