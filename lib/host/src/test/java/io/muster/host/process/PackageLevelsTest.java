package io.muster.host.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/// `--log-package-levels` sets what single packages log, by etcd's names and our own.
class PackageLevelsTest {
    private final ILoggerFactory logs = new LeveledLogs().getLoggerFactory();
    private final Logger main = logs.getLogger("io.muster.keyspace.server.KeyspaceServer");
    private final Logger raft = logs.getLogger("io.muster.member.Member");
    private final Logger http = logs.getLogger("io.muster.api.v2.ClientApi");
    private final Logger other = logs.getLogger("org.eclipse.jetty.server.Server");

    @AfterEach
    void forget() {
        LogLevel.INFO.apply();
    }

    @Test
    void eachPackageHasItsOwnLevelAndTheRestTheOneForAll() {
        PackageLevels.Reading reading = PackageLevels.read("etcdserver=WARNING, raft = D,*=ERROR");
        assertTrue(reading.warnings().isEmpty());
        reading.levels().apply();

        assertTrue(main.isWarnEnabled());
        assertFalse(main.isInfoEnabled());
        assertTrue(raft.isDebugEnabled());
        assertFalse(http.isWarnEnabled());
        assertFalse(other.isWarnEnabled());

        LogLevel.INFO.apply();
        assertTrue(http.isInfoEnabled(), "a level for all that is set later counts for each");
        assertFalse(raft.isDebugEnabled());
    }

    @Test
    void packagesThatAreNotNamedStayAsTheyAre() {
        PackageLevels.read("rafthttp=DEBUG").levels().apply();

        assertTrue(logs.getLogger("io.muster.member.peer.PeerLinks").isDebugEnabled());
        assertTrue(main.isInfoEnabled());
        assertFalse(main.isDebugEnabled());
    }

    @Test
    void levelAppliesToSubpackages() {
        PackageLevels.read("raft=WARNING,etcdhttp=DEBUG").levels().apply();

        assertFalse(logs.getLogger("io.muster.member.health.MemoryWatch").isInfoEnabled());
        assertTrue(logs.getLogger("io.muster.api.keys.KeysHandler").isDebugEnabled());
        assertTrue(logs.getLogger("io.muster.membership.Other").isInfoEnabled());
    }

    @Test
    void subpackageWithItsOwnNameDoesNotInherit() {
        Logger peer = logs.getLogger("io.muster.member.peer.PeerLinks");

        PackageLevels.read("raft=DEBUG").levels().apply();
        assertTrue(peer.isInfoEnabled());
        assertFalse(peer.isDebugEnabled());

        PackageLevels.read("raft=DEBUG,*=ERROR").levels().apply();
        assertFalse(peer.isWarnEnabled());
    }

    @Test
    void v3ServicesBelongToEtcdserver() {
        Logger auth = logs.getLogger("io.muster.api.v3.auth.V3AuthService");

        PackageLevels.read("etcdhttp=ERROR").levels().apply();
        assertTrue(auth.isWarnEnabled());

        PackageLevels.read("etcdserver=DEBUG").levels().apply();
        assertTrue(auth.isDebugEnabled());
    }

    @Test
    void whatMakesNoSenseIsToldAndChangesNothing() {
        PackageLevels.Reading reading = PackageLevels.read("raft=DEBUG,http=loud");

        assertEquals(PackageLevels.NONE, reading.levels());
        assertTrue(reading.warnings()
                .getFirst()
                .startsWith("couldn't parse log level string: 'http=loud' is not of the form package=LEVEL"));
    }
}
