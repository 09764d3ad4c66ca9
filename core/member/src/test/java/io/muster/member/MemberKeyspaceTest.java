package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.AccessOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.access.AccessVerdict;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.fixture.KeyspaceContract;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// The keyspace of each of three members: one leads, two follow.
@ParameterizedClass
@ValueSource(longs = {1, 2, 3})
class MemberKeyspaceTest extends KeyspaceContract {
    @TempDir
    private static Path root;

    private static TestCluster cluster;

    @Parameter
    private long id;

    @BeforeAll
    static void start() {
        cluster = TestCluster.startStable(root.resolve(Long.toHexString(System.nanoTime())), 3);
        cluster.awaitLeader();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void ofTwoWhoMakeTheSameRoleOneIsRefused() {
        String name = "role" + id;
        var create = new AccessChange.CreateRole(new Role(name, Permissions.NONE));
        var first = cluster.member(id).change(create);
        var second = cluster.member(id).change(create);
        var made = assertInstanceOf(AccessOutcome.class, TestCluster.await(first));
        var refused = assertInstanceOf(AccessOutcome.class, TestCluster.await(second));
        assertEquals(new AccessVerdict.RoleIs(create.role(), true), made.verdict());
        assertEquals(new AccessVerdict.Refused(409, "auth: Role " + name + " already exists."), refused.verdict());
    }

    @Override
    protected Keyspace keyspace() {
        return cluster.keyspace(id);
    }

    // The clock is real: what was waited for comes by itself.
    @Override
    protected void passTime(Duration time) {}
}
