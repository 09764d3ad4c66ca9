package io.muster.common.secret;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.os.Reason;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies the steps of a rotation to a secret file. `FILE.rotation` records which secrets they installed. It is a
/// file of its own, so that a copy of the secret file never allows a member to hand out its second line.
public record RotationFile(SecretFile file) {
    // Servers of one process may share a file.
    private static final Object LOCK = new Object();

    public Rotation state() {
        synchronized (LOCK) {
            List<String> lines = file.current().fingerprints();
            Optional<Rotation> marked = readMarker();
            Stream<Rotation> possible = marked.stream()
                    .flatMap(known -> known.underWay()
                            ? Stream.of(Stage.ADDED, Stage.SWAPPED, Stage.FINISHED)
                                    .map(known::at)
                            : Stream.of(known));
            return possible.filter(each -> each.fingerprints().equals(lines))
                    .findFirst()
                    .orElseGet(() -> new Rotation(
                            lines.size() == 1 ? Stage.NONE : Stage.MANUAL, lines.getFirst(), lines.getLast()));
        }
    }

    /// The new secret of the rotation that is under way. Certificates from it outlast the rotation.
    public Optional<ClusterSecret> newSecret() {
        synchronized (LOCK) {
            Rotation state = state();
            return state.underWay() ? file.current().find(state.to()) : Optional.empty();
        }
    }

    /// Takes a step, unless the file has already.
    ///
    /// @param added the new secret, which only step 1 needs
    /// @throws IOException also if the step does not follow from the file's state
    public void advance(Rotation step, Optional<ClusterSecret> added) throws IOException {
        synchronized (LOCK) {
            Rotation state = state();
            if (state.hasReached(step)) {
                return;
            }
            if (!state.allows(step)) {
                throw new IOException(file.path() + " has " + state + ", and cannot change to " + step
                        + "; another rotation or an edit came first");
            }
            if (step.stage() == Stage.ADDED
                    && file.history().filter(past -> past.hasDropped(step.to())).isPresent()) {
                throw new IOException("the secret " + step.to()
                        + " was dropped before; run etcdctl secret rotate --abort, and start again");
            }
            List<ClusterSecret> lines = new ArrayList<>();
            for (String fingerprint : step.fingerprints()) {
                lines.add(file.current()
                        .find(fingerprint)
                        .or(() -> added.flatMap(secret -> new SecretRing(List.of(secret)).find(fingerprint)))
                        .orElseThrow(
                                () -> new IOException("the secret " + fingerprint + " is missing from the request")));
            }
            // In this order, a crash never leaves two lines without their marker.
            if (step.stage() == Stage.ADDED) {
                writeMarker(step);
            }
            write("", new SecretRing(lines).reveal());
            if (!step.underWay()) {
                // An abort may name any fingerprint, so it drops only a secret that this file has had.
                boolean drops =
                        step.stage() == Stage.FINISHED || readMarker().equals(Optional.of(step.at(Stage.ADDED)));
                writeMarker(step);
                Files.deleteIfExists(sibling(".new"));
                if (drops) {
                    recordDrop(step.stage() == Stage.FINISHED ? step.from() : step.to());
                }
            }
        }
    }

    /// Takes the steps after the first that another file has taken in the rotation that is under way here.
    public void catchUp(Rotation other) throws IOException {
        for (Stage stage : List.of(Stage.SWAPPED, Stage.FINISHED, Stage.ABORTED)) {
            Rotation own = state();
            if (own.underWay() && other.hasReached(own.at(stage)) && own.allows(own.at(stage))) {
                advance(own.at(stage), Optional.empty());
            }
        }
    }

    /// Saves the new secret alone for the operator, until the rotation ends. A file with only that secret needs no
    /// copy.
    public Path saveCopy(ClusterSecret secret) throws IOException {
        if (file.current().secrets().equals(List.of(secret))) {
            return file.path();
        }
        write(".new", secret.reveal() + "\n");
        return sibling(".new");
    }

    /// Why this process could not take a step; empty if it can.
    public Optional<String> obstacle() {
        try {
            if (Files.notExists(file.path())) {
                return Optional.of(file.path() + " is missing; copy it from another member");
            }
            if (!Files.isRegularFile(file.path()) || !Files.isWritable(file.path()) || isMountPoint()) {
                return Optional.of(file.path() + " is read-only, a mount point or not a regular file");
            }
            var _ = new SecretFile(file.path()).load();
            synchronized (LOCK) {
                write(".probe", "");
                Files.deleteIfExists(sibling(".probe"));
            }
            return Optional.empty();
        } catch (UnusableTls e) {
            return Optional.of(e.line());
        } catch (IOException e) {
            return Optional.of("cannot replace " + file.path() + " and keep its owner: " + Reason.of(e));
        }
    }

    /// The path with this suffix next to the file, or to its target if it is a link.
    public Path sibling(String suffix) throws IOException {
        return Path.of(file.path().toRealPath() + suffix);
    }

    // A container's single-file mount is writable, but cannot be renamed over.
    private boolean isMountPoint() throws IOException {
        Path mounts = Path.of("/proc/self/mounts");
        return Files.isReadable(mounts)
                && new String(Files.readAllBytes(mounts), StandardCharsets.UTF_8)
                        .contains(" " + sibling("").toString().replace(" ", "\\040") + " ");
    }

    private void write(String suffix, String text) throws IOException {
        DurableFile.writeLike(sibling(suffix), text, file.path());
    }

    private void writeMarker(Rotation step) throws IOException {
        write(".rotation", step.stage() + " " + step.from() + " " + step.to() + "\n");
    }

    private void recordDrop(String fingerprint) {
        var _ = file.current();
        file.history().ifPresent(history -> {
            history.ended(fingerprint);
            try {
                history.save();
            } catch (IOException _) {
                // The step is taken. The server repeats the save, and reports its failure.
            }
        });
    }

    // Without a usable marker, two lines count as the operator's, which is the safe side.
    private Optional<Rotation> readMarker() {
        return marker(file.path());
    }

    static Optional<Rotation> marker(Path secretFile) {
        try {
            String[] words = Files.readString(Path.of(secretFile.toRealPath() + ".rotation"))
                    .strip()
                    .split(" ", -1);
            return words.length == 3
                    ? Optional.of(new Rotation(Stage.valueOf(words[0]), words[1], words[2]))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
