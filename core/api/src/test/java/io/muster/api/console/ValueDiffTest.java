package io.muster.api.console;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValueDiffTest {
    private static final String CUT = "Only the beginning of the difference is shown.";

    @Test
    void changesHaveThreeLinesOfContext() {
        String before = numbers(30);
        String after = before.replace("\n10\n", "\nten\n").replace("\n20\n", "\n");

        assertEquals(
                "…| 7| 8| 9|-10|+ten| 11| 12| 13|…| 17| 18| 19|-20| 21| 22| 23|…",
                String.join("|", shown(diff(before, after))));
    }

    @Test
    void invisibleChangesShow() {
        assertEquals(List.of("-a", "+a\\r", " b"), shown(diff("a\nb", "a\r\nb")));
        assertEquals(List.of(" a", "+"), shown(diff("a", "a\n")));
        assertEquals(List.of("-\\x00a", "+\\x01a"), shown(diff("\0a", "\1a")));
    }

    @Test
    void jsonOnOneLineIsComparedByFieldUnlessOnlyItsSpacingChanged() {
        assertEquals(
                List.of(" {", "   \"a\" : 1,", "-  \"b\" : 2", "+  \"b\" : 3", " }"),
                shown(diff("{\"a\":1,\"b\":2}", "{\"a\":1,\"b\":3}")));
        assertEquals(List.of("-{\"a\":1}", "+{\"a\": 1}"), shown(diff("{\"a\":1}", "{\"a\": 1}")));
    }

    @Test
    void smallChangeInAHugeLineShowsInFull() {
        String half = "€".repeat(250_000);
        ValueDiff diff = diff(half + "a old" + half, half + "a new" + half);

        assertEquals("", diff.note());
        assertEquals(4, diff.lines().size());
        assertTrue(shown(diff).get(2).matches("\\+€{99,101}a new€{99,101}"), shown(diff)::toString);
    }

    @Test
    void hugeDifferenceIsCutAndSaysSo() {
        ValueDiff lines = diff("\n".repeat(1_500_000), "a\n".repeat(750_000));
        ValueDiff bytes = diff("a".repeat(1_500_000), "b".repeat(1_500_000));

        assertEquals(CUT, lines.note());
        assertEquals(2_001, lines.lines().size());
        assertEquals(CUT, bytes.note());
        assertEquals(100_000, bytes.lines().getFirst().text().length());
    }

    @Test
    void cutInventsNoChange() {
        ValueDiff diff = diff(numbers(5_000), "first\n" + numbers(5_000) + "last");

        assertEquals(CUT, diff.note());
        assertEquals(
                List.of(new ValueDiff.Line("ins", "+", "first")),
                diff.lines().stream().filter(ValueDiff.Line::isChange).toList());
    }

    private static String numbers(int count) {
        return IntStream.range(0, count).mapToObj(i -> i + "\n").collect(Collectors.joining());
    }

    private static ValueDiff diff(String before, String after) {
        return ValueDiff.of(copyFromUtf8(before), copyFromUtf8(after), 1_000);
    }

    private static List<String> shown(ValueDiff diff) {
        return diff.lines().stream().map(line -> line.sign() + line.text()).toList();
    }
}
