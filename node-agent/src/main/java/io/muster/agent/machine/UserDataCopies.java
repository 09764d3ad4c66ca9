package io.muster.agent.machine;

import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.document.ContentEncoding;
import io.muster.cloudconfig.document.EmbeddedFile;
import io.muster.cloudconfig.document.Gzip;
import io.muster.cloudconfig.report.FindingCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Hides the copies of user-data that contain a cluster secret from other users.
public record UserDataCopies(Root root, CommandRunner host) {
    private static final List<String> PLACES = List.of(
            "/var/lib/coreos-install",
            "/var/lib/coreos-vagrant",
            "/media/configdrive",
            "/media/configvirtfs",
            "/media/ovfenv",
            "/var/lib/waagent/CustomData",
            "/var/lib/waagent/ovf-env.xml",
            "/var/lib/cloud/instances",
            "/var/lib/cloud/seed",
            "/etc/cloud/cloud.cfg.d",
            "/run/cloud-init",
            EmbeddedFile.PATH,
            "/var/log/cloud-init.log",
            "/var/log/cloud-init-output.log");
    private static final String COVERS = "/run/muster/private";
    private static final int MAX_DEPTH = 4;
    private static final int MAX_BYTES = 16 << 20;

    // Also a mistyped secret, from which the right one is easy to find.
    private static final Pattern SECRET =
            Pattern.compile("(?i:cluster[-_]?secret)\\W{1,20}+[\\w-]{30}|MUSTER1[^*].{40}");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{60}[A-Za-z0-9+/\\r\\n]*+={0,2}");

    /// Whether a document or script has a cluster secret.
    public static boolean hasSecret(UserData data) {
        return Stream.concat(data.documents().stream(), data.scripts().stream().map(script -> script.text()
                        .toString()))
                .anyMatch(UserDataCopies::hasSecret);
    }

    private static boolean hasSecret(String text) {
        return SECRET.matcher(text).find()
                || BASE64.matcher(text)
                        .results()
                        .flatMap(run -> ContentEncoding.base64(run.group()).stream())
                        .anyMatch(bytes -> SECRET.matcher(unpacked(bytes)).find());
    }

    private static String unpacked(byte[] bytes) {
        return new String(Gzip.isPacked(bytes) ? Gzip.unpack(bytes).orElse(bytes) : bytes, StandardCharsets.ISO_8859_1);
    }

    /// Makes the copies in known places private, and returns a warning for each that stays readable.
    ///
    /// @param source the file or directory that was read; in another place, it is the user's and is not changed
    public List<String> protect(Optional<Path> source) {
        Set<String> warnings = new LinkedHashSet<>();
        PLACES.forEach(place -> check(place, true, warnings));
        source.ifPresent(path -> check(root.displayPath(path.toAbsolutePath().normalize()), false, warnings));
        return List.copyOf(warnings);
    }

    private void check(String place, boolean change, Set<String> warnings) {
        try {
            for (Path file : filesIn(place)) {
                if (isReadableByOthers(file) && hasSecret(unpacked(read(file))) && !(change && hide(file))) {
                    warnings.add(
                            "warning: other users can read the cluster secret in %s; restrict, delete or unmount it [%s]"
                                    .formatted(root.displayPath(file), FindingCode.EXPOSED_SECRET));
                }
            }
        } catch (IOException | UncheckedIOException e) {
            warnings.add(
                    "warning: cannot check %s for copies of the cluster secret: %s".formatted(place, e.getMessage()));
        }
    }

    private List<Path> filesIn(String place) throws IOException {
        Path top = root.resolve(root.followLinks(place));
        if (!Files.exists(top)) {
            return List.of();
        }
        try (Stream<Path> files = Files.find(top, MAX_DEPTH, (_, attributes) -> attributes.isRegularFile())) {
            return files.toList();
        }
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return in.readNBytes(MAX_BYTES);
        }
    }

    private boolean hide(Path file) throws IOException {
        // Another user could replace it with a link.
        if (root.isWritableByOthers(file)) {
            return false;
        }
        String path = root.displayPath(file);
        if (isOnDrive(path)) {
            // No mount option restricts all these file systems, and the drive's other files should stay readable.
            root.writeSecret(COVERS + path, Bytes.of(read(file)));
            host.run("", List.of("mount", "--bind", "-o", "ro", COVERS + path, path));
        } else {
            try {
                Files.setAttribute(file, "unix:mode", Root.mode(file) & 0700);
            } catch (FileSystemException _) {
                return false;
            }
        }
        return !isReadableByOthers(file);
    }

    /// A directory that the host shares does not count: a cover would hide its later changes.
    private boolean isOnDrive(String path) throws IOException {
        return root.read("/proc/self/mounts")
                .orElse("")
                .lines()
                .map(line -> line.split(" ", -1))
                .anyMatch(fields ->
                        fields.length > 2 && path.startsWith(fields[1] + "/") && fields[2].matches("iso9660|udf|vfat"));
    }

    private boolean isReadableByOthers(Path file) throws IOException {
        int permission = 4;
        for (Path at = file; at != null && !at.equals(root.folder()); at = at.getParent()) {
            int group = Ownership.of(at).gid() == 0 ? 0 : permission << 3;
            if ((Root.mode(at) & (permission | group)) == 0) {
                return false;
            }
            // Directories need only the search permission.
            permission = 1;
        }
        return true;
    }
}
