package io.muster.api.v2;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftProgress;
import io.muster.consensus.RaftStatus;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The variables below `/debug/vars`, under etcd's names. Source: `admin_guide.md` of etcd 2.3, "Debugging
/// Variables", and Go's `expvar`.
final class DebugVars {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final long NANOS_PER_MILLI = 1_000_000;

    private DebugVars() {}

    /// The command line of this process, without the options of the virtual machine.
    static List<String> commandLine() {
        String main = System.getProperty("sun.java.command", "").split(" ", 2)[0];
        List<String> words = new ArrayList<>();
        words.add(System.getProperty("muster.program", "etcd"));
        if (!main.startsWith("io.muster.")) {
            // The arguments of a program that embeds Muster are not for its clients.
            return words;
        }
        try {
            // each word ends with a zero byte, including the last one
            List<String> all = List.of(Files.readString(COMMAND_LINE).split("\0", -1));
            words.addAll(all.subList(all.indexOf(main) + 1, all.size() - 1));
        } catch (IOException e) {
            // this system does not provide it
        }
        return words;
    }

    /// The most files that this process may open; 0 where the system does not report it.
    static long fileDescriptorLimit() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : 0;
    }

    /// The memory statistics, as far as Go's names for them apply to Java.
    static Map<String, Object> memory() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        Map<String, Object> memory = new LinkedHashMap<>();
        memory.put("Alloc", heap.getUsed());
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
            memory.put("TotalAlloc", threads.getTotalThreadAllocatedBytes());
        }
        memory.put("Sys", heap.getCommitted() + other.getCommitted());
        memory.put("HeapAlloc", heap.getUsed());
        memory.put("HeapSys", heap.getCommitted());
        memory.put("HeapIdle", heap.getCommitted() - heap.getUsed());
        memory.put("HeapInuse", heap.getUsed());
        memory.put(
                "PauseTotalNs",
                NANOS_PER_MILLI
                        * collectors.stream()
                                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                                .sum());
        memory.put(
                "NumGC",
                collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .sum());
        memory.put("EnableGC", true);
        return memory;
    }

    /// The content of `raft.status`.
    static Map<String, Object> raft(long id, RaftStatus status, RaftProgress progress) {
        Map<String, Object> raft = new LinkedHashMap<>();
        raft.put("id", Long.toHexString(id));
        raft.put("term", status.term());
        raft.put("vote", Long.toHexString(progress.voteId()));
        raft.put("commit", progress.committed());
        raft.put("applied", status.index());
        raft.put("lead", Long.toHexString(status.leaderId()));
        raft.put("raftState", status.role() == MemberRole.LEADER ? "StateLeader" : "StateFollower");
        Map<String, Object> members = new LinkedHashMap<>();
        progress.matched().forEach((member, matched) -> members.put(Long.toHexString(member), follower(matched)));
        raft.put("progress", members);
        return raft;
    }

    private static Map<String, Object> follower(long matched) {
        Map<String, Object> follower = new LinkedHashMap<>();
        follower.put("match", matched);
        follower.put("next", matched + 1);
        follower.put("state", matched == 0 ? "ProgressStateProbe" : "ProgressStateReplicate");
        return follower;
    }
}
