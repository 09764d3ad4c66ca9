package io.muster.common.bytes;

import java.util.StringJoiner;
import java.util.regex.Pattern;

/// Prometheus's text format as Go's client writes it. Scripts compare its values as text, and so does Prometheus 2
/// with the bounds of buckets.
public final class MetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    // Quotes inside a label's value are escaped, so a client's text cannot match.
    private static final Pattern BOUND = Pattern.compile("(?<=[{,](?:le|quantile)=\")-?\\d+\\.\\d+(?:E-?\\d+)?(?=\")");

    private MetricsText() {}

    /// Rewrites the values, and the labels `le` and `quantile`, with [GoNumbers].
    ///
    /// @param text samples without timestamps, and comments
    public static String withGoNumbers(String text) {
        StringJoiner result = new StringJoiner("\n");
        // Not `lines()`: a label may contain a carriage return.
        for (String line : text.split("\n", -1)) {
            int value = line.lastIndexOf(' ') + 1;
            if (line.startsWith("#") || value == 0) {
                result.add(line);
            } else {
                result.add(BOUND.matcher(line.substring(0, value)).replaceAll(bound -> number(bound.group()))
                        + number(line.substring(value)));
            }
        }
        return result.toString();
    }

    private static String number(String text) {
        return text.endsWith("Inf") ? text : GoNumbers.print(Double.parseDouble(text));
    }
}
