package io.muster.keyspace.server.config;

import io.muster.common.os.HeapShare;
import io.muster.member.v3.V3Settings;
import java.util.Optional;

/// What `--max-request-bytes` and `--max-body-bytes` allow with a heap.
///
/// @param askedRequest the value of `--max-request-bytes`; 0 for the default
/// @param askedBodies the value of `--max-body-bytes`; 0 for the default
record RequestSizes(int askedRequest, int askedBodies, long heapBytes) {
    private static final long MB = 1 << 20;

    static RequestSizes of(FlagValues values) {
        return new RequestSizes(
                values.count("max-request-bytes"), values.count("max-body-bytes"), HeapShare.heapBytes());
    }

    /// The limit of all bodies together.
    long bodyBytes() {
        return askedBodies > 0 ? askedBodies : HeapShare.REQUEST_BODIES.of(heapBytes);
    }

    /// The memory of a v3 request that is served without other large ones.
    long singleBodyBytes() {
        boolean raised = askedBodies == 0 && askedRequest > V3Settings.DEFAULT.maxRequestBytes();
        return raised ? HeapShare.SINGLE_V3_BODY.of(heapBytes) : bodyBytes();
    }

    /// The largest v3 write. An operator who has set `--max-body-bytes` has judged the heap.
    int v3RequestBytes() {
        if (askedRequest == 0) {
            return V3Settings.DEFAULT.maxRequestBytes();
        }
        return askedBodies > 0 ? askedRequest : (int) Math.min(askedRequest, HeapShare.SINGLE_V3_WRITE.of(heapBytes));
    }

    /// The effective limit and the remedy, if a served API cannot take requests of the asked size.
    Optional<String> warning(boolean servesV2, boolean servesV3) {
        String flag = "--max-request-bytes=" + askedRequest;
        boolean v2Short = servesV2 && askedRequest > bodyBytes();
        if (askedBodies > 0) {
            return askedRequest <= askedBodies
                    ? Optional.empty()
                    : Optional.of(flag + " exceeds --max-body-bytes, so requests above " + askedBodies
                            + " bytes are rejected; raise or remove --max-body-bytes");
        }
        boolean v3Short = servesV3 && askedRequest > v3RequestBytes();
        if (!v2Short && !v3Short) {
            return Optional.empty();
        }
        String v3 = "v3 writes above " + v3RequestBytes() + " bytes";
        String v2 = "v2 requests above " + bodyBytes() + " bytes";
        String rejected = v2Short && v3Short ? v3 + " and " + v2 : v3Short ? v3 : v2;
        String remedy = v3Short && askedRequest > HeapShare.SINGLE_V3_WRITE.of(Long.MAX_VALUE)
                ? "no heap allows v3 writes above " + HeapShare.SINGLE_V3_WRITE.of(Long.MAX_VALUE) + " bytes"
                : "to accept that size, give every member a larger heap, with -Xmx"
                        + megabytesFor(v2Short ? HeapShare.REQUEST_BODIES : HeapShare.SINGLE_V3_WRITE)
                        + "m in MUSTER_JAVA_OPTS";
        return Optional.of(flag + " is more than a heap of " + heapBytes / MB + " MB can serve: " + rejected
                + " are rejected; " + remedy);
    }

    // The JVM reports up to a ninth less than -Xmx, for a survivor space.
    private long megabytesFor(HeapShare share) {
        return Math.ceilDiv(share.heapFor(askedRequest) / 8 * 9, 64 * MB) * 64;
    }
}
