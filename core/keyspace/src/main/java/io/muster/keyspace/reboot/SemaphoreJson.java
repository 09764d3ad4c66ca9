package io.muster.keyspace.reboot;

import io.muster.common.bytes.JsonWriter;
import io.muster.keyspace.wire.Json;
import io.muster.keyspace.wire.MalformedBytesException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The value of the lock's key, such as `{"semaphore":0,"max":1,"holders":["0a1b…"]}`.
final class SemaphoreJson {
    /// The largest lock. Members parse locks on the thread that applies writes.
    static final int CHARS_MAX = 256 << 10;

    private SemaphoreJson() {}

    /// @throws MalformedBytesException when it is no semaphore
    static Semaphore read(String value) {
        if (value.length() > CHARS_MAX) {
            throw new MalformedBytesException(
                    "it has " + value.length() + " characters, and at most " + CHARS_MAX + " are read; delete the key");
        }
        int[] numbers = {0, 0};
        List<String> holders = new ArrayList<>();
        Json.readObject("the reboot lock", value.getBytes(StandardCharsets.UTF_8), (json, name) -> {
            switch (name) {
                case "semaphore" -> numbers[0] = json.getIntValue();
                case "max" -> numbers[1] = json.getIntValue();
                case "holders" -> holders.addAll(Json.list("the list of holders", json, Json::string));
                default -> json.skipChildren();
            }
        });
        return new Semaphore(numbers[0], numbers[1], holders);
    }

    /// Like Go's encoder, which writes no list as `null`.
    static String write(Semaphore semaphore) {
        JsonWriter json = new JsonWriter()
                .open()
                .member("semaphore", semaphore.free())
                .member("max", semaphore.places())
                .member("holders");
        if (semaphore.holders().isEmpty()) {
            json.raw("null");
        } else {
            json.list(semaphore.holders(), JsonWriter::string);
        }
        return new String(json.close().toByteArray(), StandardCharsets.UTF_8);
    }
}
