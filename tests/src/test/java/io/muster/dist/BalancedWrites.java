package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// HAProxy on the workstation, and one client that writes through it, to the v2 and v3 APIs in turn.
final class BalancedWrites {
    private static final String NAME = "etcd.internal";
    private static final String URL = "https://" + NAME + ":2379";
    private static final String CURL = Workstation.curl(Workstation.WRITER) + " --resolve " + NAME + ":2379:127.0.0.1";
    private static final String ACKNOWLEDGED = "/tmp/acknowledged";
    private static final Pattern LIBRARY = Pattern.compile("=> (/\\S+)");

    /// Each write has a new connection, so all machines get their share. One that hangs shows as a pause.
    private static final String WRITES = """
            n=0
            until [ -e /tmp/enough ]; do
                n=$((n + 1))
                if [ $((n %% 2)) = 0 ]; then
                    key=/written/$n
                    set -- -XPUT %2$s/v2/keys$key -d value=$n
                else
                    key=$(printf /written/$n | base64)
                    set -- %2$s/v3/kv/put -d "{\\"key\\":\\"$key\\"}"
                fi
                %1$s -m 10 "$@" 2>>/tmp/failed && echo $(date +%%s%%3N) $key >>%3$s
                sleep 0.05
            done
            touch /tmp/stopped""".formatted(CURL, URL, ACKNOWLEDGED);

    private final Container host;

    private record Write(long millis, String key) {}

    private BalancedWrites(Container host) {
        this.host = host;
    }

    /// Returns once both APIs have acknowledged a write.
    ///
    /// @param count the balancer has the machines from 1 to this, whether they exist or not
    static BalancedWrites start(Workstation workstation, Path haproxy, SystemdMachines machines, int count) {
        var page =
                new MarkdownPage(Path.of(System.getProperty("muster.sources", ".."), "docs/machines/autoscaling.md"));
        String configuration = page.blockStarting("defaults").replaceAll("(?m)^ +server .*\n", "")
                + IntStream.rangeClosed(1, count)
                        .mapToObj(number -> "    server m%d %s:2379\n".formatted(number, machines.address(number)))
                        .collect(Collectors.joining());
        Container host = workstation.host;
        install(host, haproxy);
        host.write(Map.of("/root/haproxy.cfg", configuration));
        host.shell("LD_LIBRARY_PATH=/opt/haproxy /opt/haproxy/haproxy -D -f /root/haproxy.cfg");
        workstation.etcdctl("cert issue writer --out " + Workstation.WRITER);
        host.spawn(WRITES);
        host.await("cat " + ACKNOWLEDGED, lines -> lines.contains(" /") && lines.contains(" L"));
        return new BalancedWrites(host);
    }

    // The container has no package source, so it gets the host's program with the libraries that it lacks.
    private static void install(Container host, Path haproxy) {
        Set<String> present =
                Set.copyOf(host.shell("ldconfig -p | awk '{print $1}'").lines().toList());
        host.copy(realPath(haproxy), "/opt/haproxy/haproxy");
        LIBRARY.matcher(Command.run(Path.of("."), "ldd", haproxy.toString()).output())
                .results()
                .map(match -> Path.of(match.group(1)))
                .filter(library -> !present.contains(String.valueOf(library.getFileName())))
                .forEach(library -> host.copy(realPath(library), "/opt/haproxy/" + library.getFileName()));
    }

    private static Path realPath(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits for a further write, and returns the number of acknowledged ones.
    int awaitNext() {
        String count = "wc -l <" + ACKNOWLEDGED;
        String before = host.shell(count);
        host.await(count, now -> !now.equals(before));
        return Integer.parseInt(host.shell(count));
    }

    /// Waits until the acknowledged writes span this time.
    void awaitFor(Duration span) {
        long first = acknowledged().getFirst().millis();
        host.await("the writes", () -> acknowledged().getLast().millis(), last -> last - first >= span.toMillis());
    }

    /// The longest time between two acknowledged writes, from the write with this number on.
    Duration longestPauseSince(int first) {
        awaitNext();
        List<Write> writes = acknowledged();
        return Duration.ofMillis(IntStream.range(first, writes.size())
                .mapToLong(i -> writes.get(i).millis() - writes.get(i - 1).millis())
                .max()
                .orElseThrow());
    }

    /// curl's messages for the writes that failed.
    String failures() {
        return host.shell("sort /tmp/failed | uniq -c");
    }

    /// Ends the writes, and reads all acknowledged ones through the balancer.
    void assertNoWriteIsLost() {
        assertEquals(List.of(), lostWrites());
    }

    /// The same, but tolerates and counts the loss of writes that were acknowledged within a period.
    int assertNoWriteIsLostExcept(Instant from, Instant to) {
        List<Write> lost = lostWrites();
        assertEquals(
                List.of(),
                lost.stream()
                        .filter(write -> write.millis() < from.toEpochMilli() || write.millis() > to.toEpochMilli())
                        .toList());
        return lost.size();
    }

    private List<Write> lostWrites() {
        awaitNext();
        host.shell("touch /tmp/enough");
        host.await("ls /tmp/stopped", "/tmp/stopped"::equals);
        String read = CURL + " --retry 9 --retry-all-errors " + URL;
        String stored = host.shell(read + "/v2/keys/written?quorum=true")
                + host.shell(read + "/v3/kv/range -d '{\"key\":\"AA==\",\"range_end\":\"AA==\"}'");
        Set<String> strings = Pattern.compile("\"").splitAsStream(stored).collect(Collectors.toSet());
        return acknowledged().stream()
                .filter(write -> !strings.contains(write.key()))
                .toList();
    }

    private List<Write> acknowledged() {
        return host.shell("cat " + ACKNOWLEDGED)
                .lines()
                .map(line -> line.split(" ", -1))
                .map(fields -> new Write(Long.parseLong(fields[0]), fields[1]))
                .toList();
    }
}
