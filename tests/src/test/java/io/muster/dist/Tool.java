package io.muster.dist;

import io.muster.bench.RealEtcd;
import io.muster.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Prerequisites that take more than a search of the PATH.
final class Tool {
    /// Debian's, for which it packages modules; the one on the PATH may be another.
    static final String PYTHON = "/usr/bin/python3";

    /// For a v2 etcdctl. Its default of 1 s is too short on a busy host, and etcd's then sends the write again.
    static final List<String> ETCDCTL_TIMEOUTS = List.of("--timeout=20s", "--total-timeout=30s");

    private Tool() {}

    /// Skips the current test unless Debian's Python has this module.
    static void requirePython(String module, String debianPackage) {
        Prerequisites.require(
                Files.isExecutable(Path.of(PYTHON))
                        && Command.run(Path.of("."), PYTHON, "-c", "import " + module)
                                        .exitCode()
                                == 0,
                "Python's module " + module + " is not installed (Debian: apt-get install " + debianPackage + ")");
    }

    /// The real etcd with a v2 API.
    static RealEtcd requireEtcd() {
        return RealEtcd.find()
                .orElseThrow(
                        () -> Prerequisites.skip("etcd 3.4 is not installed (Debian: apt-get install etcd-server)"));
    }

    /// Skips the current test unless strace is installed and may trace.
    static void requireStrace() {
        Path strace = Prerequisites.program("strace", "strace");
        Command probe = Command.run(Path.of("."), strace.toString(), "-f", "-o", "/dev/null", "true");
        Prerequisites.require(probe.exitCode() == 0, "strace may not trace here: " + probe.errors());
    }
}
