package io.muster.fleetd.api;

import io.muster.fleet.json.JsonValue;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitOption;
import java.util.ArrayList;
import java.util.List;

/// What a client sends for a unit.
///
/// @param name may be empty, as in the URL it is given anyway
/// @param desired the word for the desired state; empty for none
/// @param file has no options when the client sent none
record UnitBody(String name, String desired, UnitFile file) {
    private static final JsonValue NO_OPTIONS = new JsonValue.Items(List.of());
    private static final JsonValue NO_TEXT = new JsonValue.Text("");
    private static final int LINES_MAX = 100_000;

    /// Reads a body.
    ///
    /// @throws IllegalArgumentException with the reason
    static UnitBody parse(String text) {
        JsonValue json = JsonValue.parseRequest(text);
        if (!(json instanceof JsonValue.Members)) {
            throw new IllegalArgumentException("a unit is a JSON object");
        }
        List<UnitOption> options = new ArrayList<>();
        JsonValue list = json.member("options").orElse(NO_OPTIONS);
        if (!(list instanceof JsonValue.Items)) {
            throw new IllegalArgumentException("options must be a list");
        }
        for (JsonValue option : list.items()) {
            if (!(option instanceof JsonValue.Members)) {
                throw new IllegalArgumentException("an option is a JSON object");
            }
            options.add(new UnitOption(text(option, "section"), text(option, "name"), text(option, "value")));
        }
        String file = new UnitFile(options).text();
        // line breaks in a value become further options
        if (file.lines().count() > LINES_MAX) {
            throw new IllegalArgumentException("a unit may have " + LINES_MAX + " lines at most");
        }
        // Machines read the text, so the options are what the text says.
        return new UnitBody(text(json, "name"), text(json, "desiredState"), UnitFile.parse(file));
    }

    private static String text(JsonValue json, String name) {
        return switch (json.member(name).orElse(NO_TEXT)) {
            case JsonValue.Text(var text) -> text;
            case JsonValue.Bare _, JsonValue.Items _, JsonValue.Members _ ->
                throw new IllegalArgumentException(name + " must be a string");
        };
    }
}
