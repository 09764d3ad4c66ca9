package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The output of events in the format of `-o`.
///
/// @param format `simple`, `extended` or `json`; any other causes an error message for each event
record Output(String format, Terminal terminal) {
    /// Refuses an unknown format, so that no write happens whose result cannot be printed.
    static void requireKnown(String format) throws CommandFailure {
        if (!List.of("simple", "extended", "json").contains(format)) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, "Unsupported output format: " + format + "; use simple, extended or json");
        }
    }

    /// Prints one event.
    ///
    /// @param storeIndex the store index of the response
    /// @return false when standard output is closed
    boolean print(Event event, long storeIndex) {
        return switch (format) {
            case "simple" -> terminal.printLine(simple(event));
            case "extended" -> terminal.printLine(extended(event, storeIndex));
            case "json" -> terminal.printLine(JsonOutput.of(event));
            default -> {
                terminal.printError("Unsupported output format: " + format);
                yield true;
            }
        };
    }

    // Only a plain delete prints the removed value. Expiry and compareAndDelete print an empty line, like 2.3.8.
    private static String simple(Event event) {
        return event.action() == Action.DELETE ? "PrevNode.Value: " + value(event.prevNode()) : value(event.node());
    }

    private static String extended(Event event, long storeIndex) {
        Node node = event.node();
        StringBuilder lines = new StringBuilder();
        lines.append("Key: ").append(node.key());
        lines.append("\nCreated-Index: ").append(Long.toUnsignedString(node.createdIndex()));
        lines.append("\nModified-Index: ").append(Long.toUnsignedString(node.modifiedIndex()));
        if (event.prevNode() != null) {
            lines.append("\nPrevNode.Value: ").append(value(event.prevNode()));
        }
        lines.append("\nTTL: ").append(node.ttlSeconds());
        lines.append("\nIndex: ").append(Long.toUnsignedString(storeIndex));
        if (event.action() != Action.DELETE) {
            lines.append("\n\n").append(value(node));
        }
        return lines.toString();
    }

    /// The printed value of a node; empty when it has none.
    static String value(@Nullable Node node) {
        String value = node == null ? null : node.value();
        return value == null ? "" : value;
    }
}
