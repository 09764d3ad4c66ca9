package io.muster.common.secret;

import java.util.List;

/// How far a secret file is in its latest rotation. It holds fingerprints only.
///
/// @param from the old secret, or the file's first if no rotation applies
/// @param to the new secret, or the file's last if no rotation applies
public record Rotation(Stage stage, String from, String to) {
    public enum Stage {
        /// One secret.
        NONE,
        /// Two secrets that `etcdctl secret rotate` did not install. The old one may have leaked.
        MANUAL,
        /// Step 1: the new secret is trusted.
        ADDED,
        /// Step 2: the new secret signs.
        SWAPPED,
        /// Step 3: the old secret is gone.
        FINISHED,
        /// The new secret is gone, and cannot be added again.
        ABORTED
    }

    public Rotation {
        if (!from.matches("[0-9a-f]{16}") || !to.matches("[0-9a-f]{16}") || from.equals(to) != (stage == Stage.NONE)) {
            throw new IllegalArgumentException("a rotation needs the fingerprints of two secrets");
        }
    }

    public Rotation at(Stage other) {
        return new Rotation(other, from, to);
    }

    /// The lines of the file.
    public List<String> fingerprints() {
        return switch (stage) {
            case NONE, ABORTED -> List.of(from);
            case MANUAL, ADDED -> List.of(from, to);
            case SWAPPED -> List.of(to, from);
            case FINISHED -> List.of(to);
        };
    }

    public boolean underWay() {
        return stage == Stage.ADDED || stage == Stage.SWAPPED;
    }

    /// Whether the file has taken this step, and perhaps later ones.
    public boolean hasReached(Rotation step) {
        return equals(step)
                || switch (step.stage) {
                    case ADDED -> hasReached(step.at(Stage.SWAPPED));
                    case SWAPPED, FINISHED -> fingerprints().equals(List.of(step.to));
                    case NONE, MANUAL, ABORTED -> false;
                };
    }

    /// Whether this step may come next. No step can be undone, and step 2 and an abort exclude each other.
    public boolean allows(Rotation step) {
        boolean untouched = fingerprints().equals(List.of(step.from));
        return switch (step.stage) {
            case ADDED -> untouched && !equals(step.at(Stage.ABORTED));
            case SWAPPED -> equals(step.at(Stage.ADDED));
            case FINISHED -> equals(step.at(Stage.SWAPPED));
            case ABORTED -> untouched || equals(step.at(Stage.ADDED));
            case NONE, MANUAL -> false;
        };
    }

    @Override
    public String toString() {
        return String.join(",", fingerprints());
    }
}
