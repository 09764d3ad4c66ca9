package io.muster.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The statistics of a running process in Linux. Source: `proc(5)`.
public final class ProcessStats {
    // USER_HZ, which is the same on every Linux with a JDK.
    private static final long TICKS_A_SECOND = 100;
    private static final int USER_TICKS = 11;

    private ProcessStats() {}

    /// The processor time of the process so far, in steps of 10 ms.
    public static Duration processorTime(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        // The second field is the program's name in parentheses, which may contain any character.
        List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
        long ticks = Long.parseLong(fields.get(USER_TICKS)) + Long.parseLong(fields.get(USER_TICKS + 1));
        return Duration.ofMillis(ticks * 1000 / TICKS_A_SECOND);
    }

    /// The resident memory of the process, in bytes.
    public static long residentBytes(long pid) throws IOException {
        return statusBytes(pid, "VmRSS:");
    }

    /// The resident memory that the process cannot share with others, in bytes.
    public static long anonymousBytes(long pid) throws IOException {
        return statusBytes(pid, "RssAnon:");
    }

    /// The highest resident memory of the process so far, in bytes.
    public static long mostResidentBytes(long pid) throws IOException {
        return statusBytes(pid, "VmHWM:");
    }

    private static long statusBytes(long pid, String name) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.replaceAll("\\D", "")) << 10;
            }
        }
        throw new IOException("process " + pid + " is gone");
    }
}
