package io.muster.bench.fuzz.v3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthRoleGetRequest;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.Permission;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeviationTest {
    private static final Permission RANGE = permission("b", Permission.Type.READ);
    private static final Permission READ = permission("", Permission.Type.READ);
    private static final Permission WRITE = permission("", Permission.Type.WRITE);

    @Test
    void rangeThatEtcdListsTwiceIsExplained() {
        assertTrue(explains(role(RANGE, READ), role(RANGE, WRITE, READ)));
    }

    @Test
    void otherDifferencesOfRolesAreNotExplained() {
        assertFalse(explains(role(READ), role(RANGE, WRITE, READ)));
        assertFalse(explains(role(RANGE, WRITE), role(RANGE, READ, READ)));
        assertFalse(explains(role(RANGE, READ, READ), role(RANGE, READ)));
        assertFalse(explains(role(READ, RANGE), role(RANGE, READ)));
    }

    private static boolean explains(V3Channel.Reply muster, V3Channel.Reply etcd) {
        return Deviation.REPEATED_PERMISSION.explains(AuthRoleGetRequest.getDefaultInstance(), muster, etcd, 0);
    }

    private static V3Channel.Reply role(Permission... permissions) {
        return new V3Channel.Reply.Response(AuthRoleGetResponse.newBuilder()
                .addAllPerm(List.of(permissions))
                .build());
    }

    private static Permission permission(String rangeEnd, Permission.Type type) {
        return Permission.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8(rangeEnd))
                .setPermType(type)
                .build();
    }
}
