package io.muster.keyspace.server.proxy;

import io.muster.grpc.GrpcCaller;
import io.muster.grpc.V2Report;
import io.muster.http.tls.ClaimedCertificates;
import io.muster.http.tls.RequestCertificates;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The metadata of a forwarded gRPC call. Of the client's, only what members read is passed on, so a client
/// cannot name a certificate itself.
///
/// @param identity the part that names the client and the proxies on its way
record ForwardedMetadata(Map<String, String> identity, Map<String, String> all) {
    private static final List<String> PASSED = List.of(
            "token",
            "authorization",
            "hasleader",
            "client-api-version",
            V2Report.METADATA,
            "grpc-timeout",
            "forwarded",
            "x-forwarded-for");

    /// @param proxy this proxy's name in `via`
    static ForwardedMetadata of(GrpcCaller caller, String proxy) {
        Map<String, String> identity = new HashMap<>();
        String before = caller.header().apply("via");
        // With the first, no member takes the proxy's own certificate for the user. With the second, no etcd does.
        identity.put("via", (before == null ? "" : before + ", ") + "2 " + proxy);
        identity.put("grpcgateway-accept", "*/*");
        RequestCertificates.toPassOn(caller.connection().getEndPoint())
                .ifPresent(certificate -> identity.put(RequestCertificates.METADATA, certificate));
        if (caller.connection().getEndPoint().getRemoteSocketAddress() instanceof InetSocketAddress client) {
            identity.put(
                    RequestCertificates.ADDRESS_METADATA, client.getAddress().getHostAddress());
        }
        Map<String, String> all = new HashMap<>(identity);
        ClaimedCertificates.toPassOn(caller.connection().getEndPoint())
                .ifPresent(chain -> all.put(ClaimedCertificates.HEADER, chain));
        for (String name : PASSED) {
            String value = caller.header().apply(name);
            if (value != null) {
                all.put(name, value);
            }
        }
        return new ForwardedMetadata(identity, all);
    }
}
