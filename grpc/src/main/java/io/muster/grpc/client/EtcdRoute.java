package io.muster.grpc.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.MaintenanceGrpc;
import io.muster.grpc.v3.StatusRequest;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The way to one member of an etcd. It connects when it is needed.
final class EtcdRoute implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final URI endpoint;
    private final EtcdAccess access;

    // Guarded by this.
    private @Nullable ManagedChannel channel;

    EtcdRoute(URI endpoint, EtcdAccess access) {
        this.endpoint = endpoint;
        this.access = access;
    }

    URI endpoint() {
        return endpoint;
    }

    /// The channel for a call.
    ///
    /// @param token shows who calls; empty for nobody
    Channel channel(String token) {
        return channel(token, false);
    }

    Channel channel(String token, boolean requireLeader) {
        if (token.isEmpty() && !requireLeader) {
            return connected();
        }
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(TOKEN, token);
        }
        if (requireLeader) {
            headers.put(HAS_LEADER, "true");
        }
        return ClientInterceptors.intercept(connected(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    Optional<Unreachable> connect(Duration timeout) throws InterruptedException {
        ManagedChannel attempt = connected();
        long start = System.nanoTime();
        while (true) {
            ConnectivityState state = attempt.getState(true);
            if (state == ConnectivityState.READY) {
                return Optional.empty();
            }
            if (state == ConnectivityState.TRANSIENT_FAILURE || state == ConnectivityState.SHUTDOWN) {
                return failure(attempt);
            }
            CountDownLatch changed = new CountDownLatch(1);
            attempt.notifyWhenStateChanged(state, changed::countDown);
            if (!changed.await(timeout.toNanos() - (System.nanoTime() - start), TimeUnit.NANOSECONDS)) {
                return Optional.of(new Unreachable("i/o timeout", false));
            }
        }
    }

    // A channel reveals why it could not connect only by failing a call.
    private Optional<Unreachable> failure(ManagedChannel failed) {
        try {
            var _ = ClientCalls.blockingUnaryCall(
                    failed, MaintenanceGrpc.getStatusMethod(), options(), StatusRequest.getDefaultInstance());
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            String reason = String.valueOf(e.getStatus().getDescription());
            for (Throwable cause = e.getStatus().getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof UnknownHostException) {
                    return Optional.of(new Unreachable("no such host", false));
                }
                reason = Objects.requireNonNullElse(cause.getMessage(), reason);
                if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
                    // Netty appends the address.
                    return Optional.of(new Unreachable(reason.split(":", 2)[0].toLowerCase(Locale.ROOT), false));
                }
            }
            if (reason.startsWith("First received frame was not SETTINGS")) {
                reason = "the response is not HTTP/2; check the URL's scheme, and that the member serves v3";
            }
            return Optional.of(new Unreachable(reason.lines().findFirst().orElse(""), true));
        }
    }

    CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(access.limits().answer().toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized void close() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    // A channel that could not connect refuses calls for up to two minutes before it tries again.
    private synchronized ManagedChannel connected() {
        if (channel != null && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.shutdownNow();
            channel = null;
        }
        if (channel == null) {
            channel = open();
        }
        return channel;
    }

    private ManagedChannel open() {
        EtcdAccess.Limits limits = access.limits();
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort())
                .withOption(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.toIntExact(limits.connect().toMillis()))
                .keepAliveTime(limits.silence().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(limits.ping().toMillis(), TimeUnit.MILLISECONDS)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .proxyDetector(_ -> null)
                .disableServiceConfigLookUp()
                .disableRetry();
        if ("https".equals(endpoint.getScheme())) {
            return builder.sslContext(http2(access.tls().get())).build();
        }
        return builder.usePlaintext().build();
    }

    private static SslContext http2(SSLContext context) {
        ApplicationProtocolConfig protocols = new ApplicationProtocolConfig(
                Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT, "h2");
        return new JdkSslContext(
                context, true, null, IdentityCipherSuiteFilter.INSTANCE, protocols, ClientAuth.NONE, null, false);
    }
}
