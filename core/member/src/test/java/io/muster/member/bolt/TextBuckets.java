package io.muster.member.bolt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.TreeMap;

/// Makes bbolt files whose keys and values are text.
public final class TextBuckets {
    private TextBuckets() {}

    public static byte[] file(Map<String, Map<String, String>> buckets) {
        var bytes = new ByteArrayOutputStream();
        BoltWriter.write(
                file -> new TreeMap<>(buckets)
                        .forEach((name, entries) -> file.bucket(name, bucket -> new TreeMap<>(entries)
                                .forEach((key, value) -> bucket.put(key, value.getBytes(UTF_8))))),
                _ -> {},
                bytes::write);
        return bytes.toByteArray();
    }
}
