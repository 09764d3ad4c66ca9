package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RangeStreamResponse;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.time.Duration;
import java.util.function.Consumer;

/// `get`, `put`, `del`, `txn` and `compaction`.
final class KvCommands {
    private KvCommands() {}

    static ExitCode get(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        RangeRequest request = KvRequests.get(run.line());
        Printer out = run.printer();
        boolean valueOnly = run.line().isSet(KvFlags.VALUE_ONLY);
        // etcdctl 3.4 has no such check, and JSON shows the count as well.
        if (request.getCountOnly() && out.format() == Format.SIMPLE) {
            throw Invocation.usage("--count-only is only for `--write-out=fields`");
        }
        if (valueOnly && out.format() != Format.SIMPLE) {
            throw Invocation.usage("print-value-only is only for `--write-out=simple`");
        }
        Consumer<RangeResponse> printer = valueOnly
                ? response -> response.getKvsList().forEach(kv -> out.bytes(kv.getValue()))
                : response -> print(out, response);
        if (run.line().isSet(KvFlags.STREAM)) {
            stream(run, request, printer);
        } else {
            printer.accept(run.client().call(request, RangeResponse.class));
        }
        return ExitCode.OK;
    }

    // The other formats begin with the header, which comes last. The command timeout applies to each chunk.
    private static void stream(Invocation run, RangeRequest request, Consumer<RangeResponse> printer)
            throws CommandFailure, CallFailure, InterruptedException {
        Printer out = run.printer();
        Duration timeout = run.options().commandTimeout();
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        try (V3Stream<RangeStreamResponse> chunks = run.client().open(request, RangeStreamResponse.class)) {
            for (RangeStreamResponse chunk = chunks.next(timeout); chunk != null; chunk = chunks.next(timeout)) {
                merged.mergeFrom(chunk.getRangeResponse());
                if (out.format() == Format.SIMPLE) {
                    printer.accept(merged.build());
                    out.flush();
                    merged.clearKvs();
                }
            }
        }
        if (!merged.hasHeader()) {
            throw CallFailure.of(new V3Channel.Reply.Status("INTERNAL", "the stream ended before its last chunk"));
        }
        printer.accept(merged.build());
    }

    static ExitCode put(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        // A password on standard input precedes the value.
        V3Client client = run.client();
        PutResponse response = client.call(KvRequests.put(run.line(), run.host().in()), PutResponse.class);
        Printer out = run.printer();
        out.response(response, () -> simple(out, response), () -> fields(out, response));
        return ExitCode.OK;
    }

    static ExitCode del(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        DeleteRangeRequest request = KvRequests.del(run.line());
        DeleteRangeResponse response = run.client().call(request, DeleteRangeResponse.class);
        Printer out = run.printer();
        out.response(response, () -> simple(out, response), () -> fields(out, response));
        return ExitCode.OK;
    }

    static ExitCode txn(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "txn command does not accept argument");
        V3Client client = run.client();
        Printer out = run.printer();
        TxnRequest request = new TxnReader(run.host(), run.line().isSet(StandardCommands.PROMPT)).read();
        TxnResponse response = client.call(request, TxnResponse.class);
        GoJson style = out.format() == Format.JSON && client.isVersion34() ? GoJson.VERSION_3_4 : GoJson.PLAIN;
        out.response(
                response,
                () -> simple(out, response),
                () -> fields(out, response),
                json -> style.object(json, response));
        return ExitCode.OK;
    }

    static ExitCode compaction(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(1, 1, "compaction command needs 1 argument");
        long revision = GoText.number(run.words().getFirst(), 10, true, ExitCode.BAD_ARGUMENTS, "%s");
        var request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(run.line().isSet(StandardCommands.PHYSICAL));
        run.client().call(request.build(), CompactionResponse.class);
        run.printer().line("compacted revision " + revision);
        return ExitCode.OK;
    }

    static void print(Printer out, RangeResponse response) {
        out.response(response, () -> response.getKvsList().forEach(out::pair), () -> fields(out, response));
    }

    private static void simple(Printer out, PutResponse response) {
        out.line("OK");
        if (response.hasPrevKv()) {
            out.pair(response.getPrevKv());
        }
    }

    private static void simple(Printer out, DeleteRangeResponse response) {
        out.line(Long.toString(response.getDeleted()));
        response.getPrevKvsList().forEach(out::pair);
    }

    private static void simple(Printer out, TxnResponse response) {
        out.line(response.getSucceeded() ? "SUCCESS" : "FAILURE");
        for (ResponseOp op : response.getResponsesList()) {
            out.line("");
            switch (op.getResponseCase()) {
                case RESPONSE_PUT -> simple(out, op.getResponsePut());
                case RESPONSE_DELETE_RANGE -> simple(out, op.getResponseDeleteRange());
                default -> op.getResponseRange().getKvsList().forEach(out::pair);
            }
        }
    }

    private static void fields(Printer out, RangeResponse response) {
        out.header(response.getHeader());
        response.getKvsList().forEach(kv -> out.pairFields("", kv));
        out.field("More", response.getMore());
        out.field("Count", response.getCount());
    }

    private static void fields(Printer out, PutResponse response) {
        out.header(response.getHeader());
        if (response.hasPrevKv()) {
            out.pairFields("Prev", response.getPrevKv());
        }
    }

    private static void fields(Printer out, DeleteRangeResponse response) {
        out.header(response.getHeader());
        out.field("Deleted", response.getDeleted());
        response.getPrevKvsList().forEach(kv -> out.pairFields("Prev", kv));
    }

    private static void fields(Printer out, TxnResponse response) {
        out.header(response.getHeader());
        out.field("Succeeded", response.getSucceeded());
        for (ResponseOp op : response.getResponsesList()) {
            switch (op.getResponseCase()) {
                case RESPONSE_PUT -> fields(out, op.getResponsePut());
                case RESPONSE_DELETE_RANGE -> fields(out, op.getResponseDeleteRange());
                default -> fields(out, op.getResponseRange());
            }
        }
    }
}
