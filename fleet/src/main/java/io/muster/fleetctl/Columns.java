package io.muster.fleetctl;

import io.muster.common.flags.Flag;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// The columns that `--fields` chooses from.
record Columns<T>(Map<String, Function<T, String>> byName) {
    void print(Session session, List<String> fields, List<T> rows) {
        Table table = new Table();
        if (!session.line().isSet(Options.NO_LEGEND)) {
            table.add(fields.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList());
        }
        for (T row : rows) {
            table.add(fields.stream().map(name -> cell(name, row)).toList());
        }
        session.out().print(table.text());
    }

    /// The chosen fields, which must be among these names.
    static List<String> chosen(Session session, Flag flag, List<String> names) throws CommandFailure {
        String text = session.line().get(flag);
        if (text.isEmpty()) {
            throw new CommandFailure("Must define output format");
        }
        List<String> fields = List.of(text.split(",", -1));
        for (String field : fields) {
            if (!names.contains(field)) {
                throw new CommandFailure("Invalid key in output format: \"" + field + "\"");
            }
        }
        return fields;
    }

    private String cell(String name, T row) {
        Function<T, String> column = byName.get(name);
        String text = column == null ? "" : column.apply(row);
        return text.isEmpty() ? "-" : text;
    }
}
