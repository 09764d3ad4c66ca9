package io.muster.bench.fuzz;

import java.util.List;

/// An unexplained difference in a script.
///
/// @param steps the script up to the step with the difference
/// @param sent the requests as sent
/// @param again whether a repeated run shows it again
record Finding(
        List<Step> steps, List<Step.Request> sent, List<Difference> differences, Both<Answer> answers, boolean again) {
    Finding(List<Step> steps, List<Step.Request> sent, List<Difference> differences, Both<Answer> answers) {
        this(steps, sent, differences, answers, true);
    }

    Finding {
        steps = List.copyOf(steps);
        sent = List.copyOf(sent);
        differences = List.copyOf(differences);
    }

    /// The same finding, marked as not reproducible.
    Finding unstable() {
        return new Finding(steps, sent, differences, answers, false);
    }

    /// Whether another finding concerns one of the same fields, and so probably the same difference.
    boolean resembles(Finding other) {
        return differences.stream().anyMatch(d -> other.differences.stream()
                .anyMatch(o -> o.field().equals(d.field())
                        && o.operation().method().equals(d.operation().method())));
    }

    /// The script as shell commands with the base URL in `$server`, then both answers.
    String report() {
        StringBuilder text = new StringBuilder(again ? "" : "it did not show again; the whole script:\n");
        sent.forEach(request -> text.append(command(request)).append('\n'));
        text.append("the answers to: ")
                .append(command(differences.getFirst().operation()))
                .append('\n');
        differences.forEach(d -> text.append("  differ in ").append(d).append('\n'));
        text.append("  ours: ").append(answers.ours()).append('\n');
        text.append("  etcd: ").append(answers.reference()).append('\n');
        return text.toString();
    }

    private static String command(Step.Request request) {
        RequestForm manner = request.manner();
        StringBuilder command = new StringBuilder("curl --path-as-is -si ");
        command.append(request.method().equals("HEAD") ? "-I" : "-X " + request.method());
        if (manner == RequestForm.OLD_VERSION) {
            command.append(" --http1.0");
        }
        command.append(" \"$server\"'").append(request.line()).append('\'');
        if (!request.form().isEmpty()) {
            if (manner == RequestForm.CHUNKED) {
                command.append(" -H 'Transfer-Encoding: chunked'");
            } else if (manner == RequestForm.EXPECT_CONTINUE) {
                command.append(" -H 'Expect: 100-continue'");
            }
            command.append(" -H 'Content-Type: ")
                    .append(manner.type().orElse(""))
                    .append('\'');
            command.append(" --data-binary $'")
                    .append(manner.body(request.form()).replace("\r\n", "\\r\\n"))
                    .append('\'');
        }
        return command.append(request.has("wait=true") ? " &" : "").toString();
    }
}
