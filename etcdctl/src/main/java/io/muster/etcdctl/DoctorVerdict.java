package io.muster.etcdctl;

import io.muster.common.bytes.JsonWriter;
import io.muster.common.os.Manual;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The outcome of `doctor`, and its output. Without findings and notes, it is the promise.
record DoctorVerdict(List<Problem> findings, List<Problem> notes) {
    long errors() {
        return findings.stream().filter(Problem::error).count();
    }

    boolean isPromise() {
        return findings.isEmpty() && notes.isEmpty();
    }

    void print(Terminal terminal, String format) {
        long warnings = findings.size() - errors();
        if (format.equals("json")) {
            JsonWriter json = new JsonWriter()
                    .open()
                    .member("errors", errors())
                    .member("warnings", warnings)
                    .member("findings", findings, (out, finding) -> write(out, finding.severity(), finding))
                    .member("notes", notes, (out, note) -> write(out, Diagnosis.NOTE, note))
                    .member("promise")
                    .raw(Boolean.toString(isPromise()));
            terminal.printLine(new String(json.close().toByteArray(), StandardCharsets.UTF_8));
            return;
        }
        findings.forEach(finding -> print(terminal, finding.severity(), finding));
        notes.forEach(note -> print(terminal, Diagnosis.NOTE, note));
        if (findings.isEmpty()) {
            terminal.printLine(isPromise() ? "no problems found" : "no problems found, but no fault tolerance");
        } else {
            terminal.printLine("errors: " + errors() + ", warnings: " + warnings);
        }
    }

    private static void print(Terminal terminal, String severity, Problem finding) {
        terminal.printLine(severity + ": " + finding.problem().replaceAll("\\p{Cc}", " "));
        terminal.printLine("  remedy: " + finding.remedy().replaceAll("\\p{Cc}", " "));
        terminal.printLine("  runbook: " + runbook(finding));
    }

    private static void write(JsonWriter json, String severity, Problem finding) {
        finding.writeFields(json.open(), severity)
                .member("runbook", runbook(finding))
                .close();
    }

    private static String runbook(Problem finding) {
        return Manual.page(Runbooks.of(finding.check()));
    }
}
