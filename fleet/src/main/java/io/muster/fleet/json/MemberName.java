package io.muster.fleet.json;

import io.muster.common.bytes.JsonWriter;
import java.nio.charset.StandardCharsets;

/// Names of members that people choose, such as `x\x2dy.service`. The writer takes names as they are.
public final class MemberName {
    private MemberName() {}

    public static String escaped(String name) {
        String quoted = new String(new JsonWriter().string(name).toByteArray(), StandardCharsets.UTF_8);
        return quoted.substring(1, quoted.length() - 1);
    }
}
