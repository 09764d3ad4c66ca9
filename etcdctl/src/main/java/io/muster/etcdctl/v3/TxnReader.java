package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a transaction: comparisons, requests for success, and requests for failure. An empty line ends each part, so
/// that truncated input is never run.
///
/// @param prompts whether to announce each part
record TxnReader(Host host, boolean prompts) {
    private static final String STRING = "(" + GoText.QUOTED + "|`[^`]*`)";
    private static final Pattern COMPARISON =
            Pattern.compile("([^(]*)\\(\\s*" + STRING + "\\)\\s*(=|!=|<|>)\\s*" + STRING, Pattern.DOTALL);

    TxnRequest read() throws CommandFailure {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        prompt("compares:");
        for (String line = next(); !line.isEmpty(); line = next()) {
            txn.addCompare(comparison(line));
        }
        prompt("success requests (get, put, del):");
        for (String line = next(); !line.isEmpty(); line = next()) {
            txn.addSuccess(request(line));
        }
        prompt("failure requests (get, put, del):");
        for (String line = next(); !line.isEmpty(); line = next()) {
            txn.addFailure(request(line));
        }
        return txn.build();
    }

    private void prompt(String text) {
        if (prompts) {
            host.out().print(text + "\n");
            host.out().flush();
        }
    }

    private String next() throws CommandFailure {
        String line = GoText.readLine(host.in());
        if (line == null) {
            throw invalid("EOF"
                    + (host.isTerminal()
                            ? "\nAn empty line must end each part: comparisons, success requests and failure requests."
                            : ""));
        }
        return line.strip();
    }

    private static Compare comparison(String line) throws CommandFailure {
        Matcher parts = COMPARISON.matcher(line);
        if (!parts.matches()) {
            throw invalid("malformed comparison: " + line
                    + (line.contains("(") ? "; write it like mod(\"key\") > \"0\", with =, !=, < or >" : ""));
        }
        Compare.Builder compare = Compare.newBuilder()
                .setKey(GoText.bytes(GoText.unquote(parts.group(2))))
                .setResult(
                        switch (parts.group(3)) {
                            case "=" -> Compare.CompareResult.EQUAL;
                            case "<" -> Compare.CompareResult.LESS;
                            case ">" -> Compare.CompareResult.GREATER;
                            default -> Compare.CompareResult.NOT_EQUAL;
                        });
        String value = GoText.unquote(parts.group(4));
        try {
            switch (parts.group(1)) {
                case "ver", "version" ->
                    compare.setTarget(Compare.CompareTarget.VERSION).setVersion(Long.parseLong(value));
                case "c", "create" ->
                    compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(Long.parseLong(value));
                case "m", "mod" -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(Long.parseLong(value));
                case "val", "value" ->
                    compare.setTarget(Compare.CompareTarget.VALUE).setValue(GoText.bytes(value));
                case "lease" -> compare.setTarget(Compare.CompareTarget.LEASE).setLease(Long.parseLong(value, 16));
                default -> throw invalid("malformed comparison: " + line + " (unknown target " + parts.group(1) + ")");
            }
        } catch (NumberFormatException e) {
            throw invalid("invalid txn compare request: " + line);
        }
        return compare.build();
    }

    private static RequestOp request(String line) throws CommandFailure {
        List<String> words = GoText.words(line);
        if (words.size() < 2) {
            throw invalid("invalid txn compare request: " + line);
        }
        List<String> rest = words.subList(1, words.size());
        RequestOp.Builder op = RequestOp.newBuilder();
        try {
            switch (words.getFirst()) {
                case "get" -> op.setRequestRange(KvRequests.get(V3Program.parse(KvFlags.GET, rest)));
                case "put" ->
                    op.setRequestPut(KvRequests.put(V3Program.parse(KvFlags.PUT, rest), InputStream.nullInputStream()));
                case "del" -> op.setRequestDeleteRange(KvRequests.del(V3Program.parse(KvFlags.DEL, rest)));
                default -> throw invalid("invalid txn request: " + line);
            }
        } catch (BadFlag e) {
            throw invalid("invalid txn request: " + line + " (" + V3Program.describe(e) + ")");
        }
        return op.build();
    }

    private static CommandFailure invalid(String message) {
        return Invocation.failure(Invocation.INVALID_INPUT, message);
    }
}
