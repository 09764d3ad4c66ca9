package io.muster.api.console;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The lines in which two values differ. Only what lies between their common beginning and end is compared, up to a
/// limit, so that a small change in a large value shows in full and any change takes bounded work.
///
/// @param note what a reader must know to understand the lines; may be empty
record ValueDiff(List<Line> lines, String note) {
    private static final int BYTES_PER_LINE = 100;
    private static final int CONTEXT_LINES = 3;
    private static final int CONTEXT_BYTES = 300;
    private static final Line GAP = new Line("span", "…", "");

    /// @param element the HTML element that marks it as removed, added or neither
    record Line(String element, String sign, String text) {
        boolean isChange() {
            return !element.equals("span");
        }
    }

    /// The lines of a value's changed part.
    private record Side(List<String> lines, boolean cut) {
        static Side of(ByteString part, int linesMax, Function<ByteString, String> shown) {
            int size = V3Value.characterStart(part, Math.min(part.size(), linesMax * BYTES_PER_LINE));
            List<String> lines = new ArrayList<>();
            int start = 0;
            // A final newline yields an empty last line, so that adding or removing it shows.
            while (!part.isEmpty() && start <= size && lines.size() < linesMax) {
                int end = start;
                while (end < size && part.byteAt(end) != '\n') {
                    end++;
                }
                lines.add(shown.apply(part.substring(start, end)));
                start = end + 1;
            }
            return new Side(lines, !part.isEmpty() && start <= part.size());
        }
    }

    static ValueDiff none(String reason) {
        return new ValueDiff(List.of(), reason);
    }

    /// @param linesMax how many lines of each value to compare; fewer if they are long
    static ValueDiff of(ByteString before, ByteString after, int linesMax) {
        if (!V3Value.isText(before) || !V3Value.isText(after)) {
            return compare(before, after, linesMax, Escapes::of, "Binary data, shown with escapes. ");
        }
        Optional<ByteString> old = indented(before);
        Optional<ByteString> fresh = old.flatMap(_ -> indented(after));
        return fresh.isPresent() && !fresh.equals(old)
                ? compare(old.orElseThrow(), fresh.get(), linesMax, Escapes::ofText, "Compared as indented JSON. ")
                : compare(before, after, linesMax, Escapes::ofText, "");
    }

    // JSON on one line would differ as a whole.
    private static Optional<ByteString> indented(ByteString value) {
        return Optional.of(value)
                .filter(bytes -> bytes.size() <= KeyForm.VALUE_CHARS_MAX)
                .map(ByteString::toStringUtf8)
                .filter(text -> !text.strip().contains("\n"))
                .flatMap(ValueFormat::indented)
                .map(ByteString::copyFromUtf8);
    }

    private static ValueDiff compare(
            ByteString before, ByteString after, int linesMax, Function<ByteString, String> shown, String note) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.byteAt(head) == after.byteAt(head)) {
            head++;
        }
        int tail = 0;
        while (tail < shorter - head
                && before.byteAt(before.size() - 1 - tail) == after.byteAt(after.size() - 1 - tail)) {
            tail++;
        }
        int start = contextStart(before, head);
        int skipped = before.size() - contextEnd(before, before.size() - tail);
        Side old = Side.of(before.substring(start, before.size() - skipped), linesMax, shown);
        Side fresh = Side.of(after.substring(start, after.size() - skipped), linesMax, shown);
        List<Line> lines = new ArrayList<>(start > 0 ? List.of(GAP) : List.of());
        boolean cut = old.cut() || fresh.cut();
        List<Line> compared = lines(old.lines(), fresh.lines());
        lines.addAll(cut ? withoutLastChange(compared) : compared);
        if (skipped > 0 || cut) {
            lines.add(GAP);
        }
        return new ValueDiff(lines, (note + (cut ? "Only the beginning of the difference is shown." : "")).strip());
    }

    private static List<Line> lines(List<String> old, List<String> fresh) {
        List<Line> lines = new ArrayList<>();
        List<Line> added = new ArrayList<>();
        for (AbstractDelta<String> delta : DiffUtils.diff(old, fresh, new MyersDiffWithLinearSpace<>(), null, true)
                .getDeltas()) {
            List<String> source = delta.getSource().getLines();
            if (delta.getType() != DeltaType.EQUAL) {
                source.forEach(text -> lines.add(new Line("del", "-", text)));
                delta.getTarget().getLines().forEach(text -> added.add(new Line("ins", "+", text)));
                continue;
            }
            lines.addAll(added);
            added.clear();
            for (int i = 0; i < source.size(); i++) {
                if (i < CONTEXT_LINES || i >= source.size() - CONTEXT_LINES) {
                    lines.add(new Line("span", " ", source.get(i)));
                } else if (i == CONTEXT_LINES) {
                    lines.add(GAP);
                }
            }
        }
        lines.addAll(added);
        return lines;
    }

    // The counterparts of the last lines may lie beyond the cut.
    private static List<Line> withoutLastChange(List<Line> lines) {
        int end = lines.size();
        while (end > 0 && lines.get(end - 1).isChange()) {
            end--;
        }
        return lines.subList(0, end).stream().anyMatch(Line::isChange) ? lines.subList(0, end) : lines;
    }

    // The start of a line a little before a position; in a long line, a place within it.
    private static int contextStart(ByteString value, int position) {
        int limit = Math.max(0, position - CONTEXT_BYTES);
        int start = V3Value.characterStart(value, limit);
        int breaks = 0;
        for (int i = position - 1; i >= limit && breaks <= CONTEXT_LINES; i--) {
            if (value.byteAt(i) == '\n') {
                breaks++;
                start = i + 1;
            }
        }
        return limit == 0 && breaks <= CONTEXT_LINES ? 0 : start;
    }

    // The end of a line a little after a position; in a long line, a place within it.
    private static int contextEnd(ByteString value, int position) {
        int limit = Math.min(value.size(), position + CONTEXT_BYTES);
        int end = V3Value.characterStart(value, limit);
        int breaks = 0;
        for (int i = position; i < limit && breaks <= CONTEXT_LINES; i++) {
            if (value.byteAt(i) == '\n') {
                breaks++;
                end = i;
            }
        }
        return limit == value.size() && breaks <= CONTEXT_LINES ? limit : end;
    }
}
