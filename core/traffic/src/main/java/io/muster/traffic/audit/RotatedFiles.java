package io.muster.traffic.audit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The files that an audit log has rotated, for one thread. To make room, it removes the oldest lines of requests
/// without effect while they exceed their share, and only then the oldest files.
final class RotatedFiles {
    // Not numbers, which belong to logrotate.
    private static final DateTimeFormatter SUFFIX = DateTimeFormatter.ofPattern(
                    "'.'uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String ROTATED = "\\.\\d{8}T\\d{6}\\.\\d{3}Z(\\.gz)?";

    // A client's text cannot contain this, because its quotes are escaped.
    private static final String COUNTED = ",\"count\":";

    private final long maxBytes;
    private final long countedShare;
    private final Map<Path, Long> countedBytes = new HashMap<>();

    RotatedFiles(long maxBytes, long countedShare) {
        this.maxBytes = maxBytes;
        this.countedShare = countedShare;
    }

    /// Reads one file ahead of the next rotation, which would hold up the log to read all. False if none is left.
    boolean prepare(Path current) throws IOException {
        for (Path file : oldestFirst(current)) {
            if (!countedBytes.containsKey(file)) {
                countedBytes.put(file, measure(file));
                return true;
            }
        }
        return false;
    }

    /// Moves the current file here, and makes room.
    void add(Path current, Instant now) throws IOException {
        List<Path> files = oldestFirst(current);
        // The names decide which files are deleted, so they must ascend even if the clock has been set back.
        Instant time = now.truncatedTo(ChronoUnit.MILLIS);
        if (!files.isEmpty()) {
            Instant newest = rotatedAt(
                    files.getLast().toString().substring(current.toString().length()));
            time = time.isAfter(newest) ? time : newest.plusMillis(1);
        }
        Files.move(current, Path.of(current + SUFFIX.format(time)));
        countedBytes.keySet().retainAll(files);
        files = oldestFirst(current);
        long total = 0;
        long counted = 0;
        for (Path file : files) {
            total += file.toFile().length();
            counted += countedBytes.computeIfAbsent(file, RotatedFiles::measure);
        }
        for (Path file : files) {
            long bytes = countedBytes.getOrDefault(file, 0L);
            if (total > maxBytes && counted > countedShare && bytes > 0) {
                total -= file.toFile().length();
                removeCounted(file);
                total += file.toFile().length();
                counted -= bytes;
                countedBytes.put(file, 0L);
            }
        }
        for (int i = 0; i < files.size() - 1 && total > maxBytes; i++) {
            total -= files.get(i).toFile().length();
            Files.deleteIfExists(files.get(i));
        }
    }

    private static long measure(Path file) {
        if (file.toString().endsWith(".gz") || !Files.isWritable(file)) {
            return 0;
        }
        long bytes = 0;
        try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                bytes += line.contains(COUNTED) ? line.length() + 1 : 0;
            }
            return bytes;
        } catch (IOException _) {
            // Such a file is kept or deleted as a whole.
            return 0;
        }
    }

    // In place, because a copy would exceed the total. Writing stays behind reading, so a crash only repeats lines.
    private static void removeCounted(Path file) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.contains(COUNTED)) {
                    out.write((line + "\n").getBytes(ISO_8859_1));
                }
            }
            out.flush();
            channel.force(false);
            channel.truncate(channel.position());
        }
        if (Files.size(file) == 0) {
            Files.delete(file);
        }
    }

    private static List<Path> oldestFirst(Path current) throws IOException {
        Pattern own = Pattern.compile(Pattern.quote(String.valueOf(current.getFileName())) + ROTATED);
        try (Stream<Path> files = Files.list(current.resolveSibling(""))) {
            return files.filter(file ->
                            own.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted()
                    .toList();
        }
    }

    private static Instant rotatedAt(String suffix) {
        try {
            return SUFFIX.parse(suffix.replace(".gz", ""), Instant::from);
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }
}
