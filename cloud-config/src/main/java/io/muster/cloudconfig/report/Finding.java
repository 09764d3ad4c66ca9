package io.muster.cloudconfig.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A finding: one problem in a document, with its position and remedy.
///
/// @param sentence names the value and the problem
/// @param remedy the correction, or empty when the sentence is enough
/// @param original the message of coreos-cloudinit 1.14.0 for the same problem, or null
/// @param fatal whether nothing of the document may be applied
public record Finding(
        Position at,
        Severity severity,
        FindingCode code,
        String sentence,
        String remedy,
        @Nullable String original,
        boolean fatal) {
    public Finding {
        sentence = Quoted.withoutSecretParts(sentence);
        remedy = Quoted.withoutSecretParts(remedy);
        original = original == null ? null : Quoted.withoutSecretParts(original);
    }

    public Finding(
            Position at,
            Severity severity,
            FindingCode code,
            String sentence,
            String remedy,
            @Nullable String original) {
        this(at, severity, code, sentence, remedy, original, severity == Severity.ERROR);
    }

    /// The mark of Go for a value that is not text and is printed as text.
    private static final String NO_TEXT = "%!s(";

    /// `FILE:LINE:COL: error: sentence; remedy [code]`, always one line.
    public String line(String file) {
        return "%s:%d:%d: %s: %s [%s]".formatted(file, at.line(), at.column(), severity, text(), code);
    }

    /// The line above, followed by the line of coreos-cloudinit where the two are hard to match. That is the
    /// case for a key that is not text: coreos-cloudinit prints it differently and without its line.
    public List<String> lines(String file) {
        return original != null && original.contains(NO_TEXT)
                ? List.of(
                        line(file),
                        "    coreos-cloudinit: line 0: %s: %s".formatted(severity, Quoted.oneLine(original)))
                : List.of(line(file));
    }

    /// `line N: error: sentence`, like `coreos-cloudinit -validate`, and in its words where it has a message.
    public String originalLine() {
        return "line %d: %s: %s".formatted(at.line(), severity, original == null ? text() : Quoted.oneLine(original));
    }

    /// Whether it counts for an exit code. An open cluster can be intended.
    public boolean affectsExitCode() {
        return code != FindingCode.OPEN_CLUSTER;
    }

    /// The sentence and the remedy on one line.
    public String text() {
        return Quoted.oneLine(remedy.isEmpty() ? sentence : sentence + "; " + remedy);
    }
}
