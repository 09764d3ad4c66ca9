package io.muster.bench.v3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The log of a JVM's collections, compilations and loaded classes. Unlike an agent or JMX, it adds none of these.
record JvmLog(String text) {
    /// Makes a JVM write the log to its working directory. Rotation is off, because it would lose lines.
    static final String OPTION = "-Xlog:gc,jit+compilation=debug,class+load:file=jvm-%p.log:timemillis:filecount=0";

    private static final Pattern PAUSE = Pattern.compile("\\[(\\d+)ms] GC\\(\\d+\\) Pause (\\w+) .*?(\\d+)M->(\\d+)M");
    private static final Pattern COMPILATION = Pattern.compile(" (\\S+::\\S+)(?: @ \\d+)? \\((\\d+) bytes\\)");
    private static final Pattern CLASS_SOURCE = Pattern.compile(" source: (.+)");
    private static final Pattern JAR = Pattern.compile("\\.jar(!/)?$");

    private record Pause(Instant time, boolean young, long megabytesBefore, long megabytesAfter) {
        static Pause of(MatchResult line) {
            return new Pause(
                    Instant.ofEpochMilli(Long.parseLong(line.group(1))),
                    line.group(2).equals("Young"),
                    Long.parseLong(line.group(3)),
                    Long.parseLong(line.group(4)));
        }
    }

    static JvmLog read(Path workingDirectory, long pid) throws IOException {
        return new JvmLog(Files.readString(workingDirectory.resolve("jvm-" + pid + ".log")));
    }

    /// The heap allocation during a period. The log shows the heap's use only at collections, so the rate between the
    /// period's first and last collection stands for all of it.
    ///
    /// @throws IllegalStateException if the period has too few collections
    double kilobytesAllocated(Instant start, Instant end) {
        List<Pause> pauses = PAUSE.matcher(text)
                .results()
                .map(Pause::of)
                .filter(pause -> !pause.time().isBefore(start) && !pause.time().isAfter(end))
                .toList();
        // A full collection can directly follow a young one, and such a pair gives no rate.
        long young = pauses.stream().filter(Pause::young).count();
        if (young < 2) {
            throw new IllegalStateException(
                    "the allocation rate needs 2 young collections, but the measured period had " + young
                            + "; raise --seconds");
        }
        long megabytes = 0;
        for (int i = 1; i < pauses.size(); i++) {
            megabytes += pauses.get(i).megabytesBefore() - pauses.get(i - 1).megabytesAfter();
        }
        Duration covered =
                Duration.between(pauses.getFirst().time(), pauses.getLast().time());
        return megabytes * 1024.0 * Duration.between(start, end).toMillis() / covered.toMillis();
    }

    /// The number of methods that were compiled at least once. Only their size tells overloads apart.
    ///
    /// @throws IllegalStateException if the log has no compilation
    long methodsCompiled() {
        return required(COMPILATION, "compilation").stream()
                .map(line -> line.group(1) + " " + line.group(2))
                .distinct()
                .count();
    }

    /// The number of classes that came from a jar, and so not from an archive or the JDK.
    ///
    /// @throws IllegalStateException if the log has no class from any source
    long classesFromJars() {
        return required(CLASS_SOURCE, "loaded class").stream()
                .map(line -> line.group(1))
                .filter(JAR.asPredicate())
                .count();
    }

    private List<MatchResult> required(Pattern pattern, String what) {
        List<MatchResult> lines = pattern.matcher(text).results().toList();
        if (lines.isEmpty()) {
            throw new IllegalStateException("the JVM's log has no " + what + " in the expected format");
        }
        return lines;
    }
}
