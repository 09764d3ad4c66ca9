package io.muster.grpc;

import io.grpc.MethodDescriptor;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.ClusterGrpc;
import io.muster.grpc.v3.ElectionGrpc;
import io.muster.grpc.v3.HealthGrpc;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.LockGrpc;
import io.muster.grpc.v3.MaintenanceGrpc;
import io.muster.grpc.v3.WatchGrpc;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The methods of the v3 API as the `.proto` files declare them, for a server that does not implement them.
public final class V3MethodTable {
    private static final Map<String, Boolean> UNARY = List.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor(),
                    HealthGrpc.getServiceDescriptor())
            .stream()
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toUnmodifiableMap(
                    MethodDescriptor::getFullMethodName,
                    method -> method.getType() == MethodDescriptor.MethodType.UNARY));

    private V3MethodTable() {}

    /// Each is the service with its package, a slash, and the method.
    public static Set<String> names() {
        return UNARY.keySet();
    }

    public static boolean isUnary(String name) {
        return UNARY.getOrDefault(name, false);
    }
}
