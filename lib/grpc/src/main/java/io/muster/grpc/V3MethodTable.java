package io.muster.grpc;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.HealthCheckRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.StatusRequest;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The methods of the v3 API as the `.proto` files declare them, for a server that does not implement them.
public final class V3MethodTable {
    // One message from each file that declares a service.
    private static final Map<String, Boolean> UNARY = Stream.of(
                    RangeRequest.getDescriptor(),
                    LeaseGrantRequest.getDescriptor(),
                    MemberListRequest.getDescriptor(),
                    StatusRequest.getDescriptor(),
                    AuthenticateRequest.getDescriptor(),
                    LockRequest.getDescriptor(),
                    CampaignRequest.getDescriptor(),
                    HealthCheckRequest.getDescriptor())
            .flatMap(message -> message.getFile().getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toUnmodifiableMap(
                    V3MethodTable::nameOf, method -> !method.isClientStreaming() && !method.isServerStreaming()));

    private V3MethodTable() {}

    /// Each is the service with its package, a slash, and the method.
    public static Set<String> names() {
        return UNARY.keySet();
    }

    public static boolean isUnary(String name) {
        return UNARY.getOrDefault(name, false);
    }

    private static String nameOf(MethodDescriptor method) {
        return method.getService().getFullName() + "/" + method.getName();
    }
}
