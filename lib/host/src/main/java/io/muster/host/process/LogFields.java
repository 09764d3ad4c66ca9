package io.muster.host.process;

import io.muster.common.bytes.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The fields of a log line that scripts match in etcd's JSON. Pass them as the last argument, for a `{}` at the end of
/// the pattern. They become members of a JSON line, and follow a text line as an object, as in etcd's console format.
public final class LogFields {
    static final LogFields NONE = new LogFields(List.of());

    private final List<String> namesAndValues;

    private LogFields(List<String> namesAndValues) {
        this.namesAndValues = namesAndValues;
    }

    public static LogFields of(String name, String value) {
        return NONE.and(name, value);
    }

    public LogFields and(String name, String value) {
        List<String> more = new ArrayList<>(namesAndValues);
        more.add(name);
        more.add(value);
        return new LogFields(more);
    }

    void addTo(JsonWriter object) {
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            object.member(namesAndValues.get(i), namesAndValues.get(i + 1));
        }
    }

    @Override
    public String toString() {
        JsonWriter object = new JsonWriter().open();
        addTo(object);
        return new String(object.close().toByteArray(), StandardCharsets.UTF_8);
    }
}
