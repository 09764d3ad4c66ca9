package io.muster.api.v3.port;

import com.google.protobuf.Message;
import io.muster.api.clients.Senders;
import io.muster.api.v3.call.V3Client;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.ConnectionShares;
import io.muster.grpc.V2Report;
import io.muster.http.tls.ClientAdmission;
import io.muster.http.tls.RequestCertificates;
import io.muster.http.tls.Uncertified;
import io.muster.keyspace.access.User;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.V3Error;
import io.muster.traffic.Sender;
import io.muster.traffic.limit.Throttle;
import io.muster.traffic.limit.Turn;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;

/// The client of one call on a connection. It reads everything at once, because a call may outlive its request.
public final class RemoteClient implements V3Client, ResponseMemory {
    // A larger response is read while it is sent. JSON is printed whole, which takes several times its size.
    private static final int WHOLE_BYTES = 2 << 20;
    private static final long WHOLE_JSON_BYTES = 128 << 10;
    // The gateway keeps the objects and their text until its client has read the response.
    private static final int JSON_FACTOR = 3;

    private final boolean viaGateway;
    private final boolean certified;
    private final @Nullable String token;
    private final @Nullable String certificateName;
    private final @Nullable String connectionRefusal;
    private final @Nullable String apiVersion;
    private final boolean requiresLeader;
    private final boolean wantsV2Report;
    private final InetAddress address;
    private final ConnectionShares shares;
    private final Allowance memory;
    private final Throttle throttle;
    private volatile @Nullable CompletionStage<Void> errorDue;
    private final CompletionStage<Void> ended;
    private final EndPoint endPoint;
    private volatile Sender sender;
    private Runnable onIdentified = () -> {};

    /// @param metadata reads gRPC metadata, or its equivalent on the gateway, by its name in lower case
    public RemoteClient(
            EndPoint endPoint,
            Sender sender,
            boolean viaGateway,
            Function<String, @Nullable String> metadata,
            ConnectionShares shares,
            Allowance memory,
            Throttle throttle,
            CompletionStage<Void> ended) {
        this.endPoint = endPoint;
        this.sender = sender;
        this.viaGateway = viaGateway;
        this.certified = RequestCertificates.isCertified(endPoint);
        String given = metadata.apply("token");
        this.token = given != null ? given : metadata.apply("authorization");
        this.certificateName = certificateName(endPoint, viaGateway, metadata).orElse(null);
        this.connectionRefusal = Uncertified.refusal(endPoint).orElse(null);
        this.apiVersion = metadata.apply("client-api-version");
        this.requiresLeader = "true".equals(metadata.apply("hasleader"));
        this.wantsV2Report = "true".equals(metadata.apply(V2Report.METADATA));
        this.address = endPoint.getRemoteSocketAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
        this.shares = shares;
        this.memory = memory;
        this.throttle = throttle;
        this.ended = ended;
    }

    // A proxy shows its own certificate for every client. So does one in front of a proxy that forwards certificates.
    private static Optional<String> certificateName(
            EndPoint endPoint, boolean viaGateway, Function<String, @Nullable String> metadata) {
        String via = metadata.apply("via");
        boolean other = metadata.apply("forwarded") != null || metadata.apply("x-forwarded-for") != null;
        if (via == null) {
            return other ? Optional.empty() : ClientAdmission.commonName(endPoint);
        }
        // On the gateway, the client chooses all metadata.
        return viaGateway || other || via.contains(",")
                ? Optional.empty()
                : Senders.forwardedCommonName(endPoint, metadata);
    }

    EndPoint endPoint() {
        return endPoint;
    }

    /// Runs a task once the call is admitted. Call before it is dispatched.
    void onIdentified(Runnable task) {
        onIdentified = task;
    }

    /// Has the user once the call is admitted.
    public Sender sender() {
        return sender;
    }

    @Override
    public void identified(String user) {
        sender = sender.as(user);
        onIdentified.run();
    }

    @Override
    public boolean isLimited() {
        return throttle.appliesTo(sender());
    }

    @Override
    public CompletableFuture<Turn> turn(String user, Message request, Throttle.Wait wait) {
        if (throttle.isIdle()) {
            return Turn.NOW;
        }
        Sender acting = user.isEmpty() ? sender() : sender().as(user);
        if (!throttle.appliesTo(acting)) {
            return Turn.NOW;
        }
        long bytes = (long) request.getSerializedSize() * (viaGateway ? JSON_FACTOR : 1);
        return throttle.enter(acting, bytes, wait, ended.toCompletableFuture()::isDone)
                .thenApply(turn -> {
                    errorDue = turn instanceof Turn.Refused refused ? refused.due() : null;
                    return turn;
                });
    }

    /// When to send the error of a call above its request limit; null for any other call. See [Turn.Refused].
    public @Nullable CompletionStage<Void> errorDue() {
        return errorDue;
    }

    @Override
    public @Nullable String token() {
        return token;
    }

    @Override
    public @Nullable String certificateName() {
        return certificateName;
    }

    @Override
    public @Nullable String connectionRefusal() {
        return connectionRefusal;
    }

    @Override
    public boolean isApplication() {
        return certified && !User.ROOT.equals(certificateName);
    }

    @Override
    public boolean viaGateway() {
        return viaGateway;
    }

    @Override
    public boolean wantsV2Report() {
        return wantsV2Report;
    }

    @Override
    public boolean requiresLeader() {
        return requiresLeader;
    }

    @Override
    public ConnectionShares shares() {
        return shares;
    }

    @Override
    public String address() {
        return address.getHostAddress();
    }

    @Override
    public ResponseMemory memory() {
        return this;
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended;
    }

    @Override
    public @Nullable V3Error grow(long bytes) {
        long wanted = viaGateway ? JSON_FACTOR * bytes : bytes;
        if (memory.held() + wanted <= (viaGateway ? JSON_FACTOR * WHOLE_JSON_BYTES : WHOLE_BYTES)
                && memory.growIfPlenty(wanted)) {
            return null;
        }
        memory.shrink(memory.held());
        return FULL;
    }

    /// Reserves what is missing for a finished response. It may be that of a write, which has taken effect.
    @Nullable
    V3Error cover(Outline<?> response) {
        long bytes = response instanceof Outline.Whole
                ? response.size() * (viaGateway ? JSON_FACTOR : 1)
                : response.heapBytes();
        return memory.cover(bytes)
                ? null
                : new V3Error(
                        V3Error.Code.RESOURCE_EXHAUSTED,
                        "the request was executed, but the member has no memory for its response of " + response.size()
                                + " bytes; repeat it later only if it is a read");
    }

    @Nullable
    String apiVersion() {
        return apiVersion;
    }
}
