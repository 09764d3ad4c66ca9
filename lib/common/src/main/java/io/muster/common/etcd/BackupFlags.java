package io.muster.common.etcd;

import io.muster.common.flags.Durations;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The flags of the continuous backup, and the rules that a member and the validation of user-data share.
public final class BackupFlags {
    public static final String URL = "backup-url";
    public static final String KEY_FILE = "backup-key-file";
    public static final String MAX_LAG = "backup-max-lag";
    public static final String RETENTION = "backup-retention";

    public static final List<Flag> ALL = List.of(
            flag(URL, "", "back up continuously to s3://BUCKET/PREFIX or to a directory"),
            flag(KEY_FILE, "", "encrypt the backup with the key in this file"),
            flag(MAX_LAG, "10s", "how far the backup may be behind; changes are uploaded twice as often"),
            flag(RETENTION, "7d", "how long past states stay restorable; 0 keeps all"));

    private BackupFlags() {}

    /// What is wrong with a value that is not empty, as `PROBLEM; REMEDY` after the flag's name.
    public static Optional<String> fault(String flag, String value, boolean hasUrl) {
        if (!hasUrl) {
            return Optional.of("needs a backup URL; set that too");
        }
        boolean positive = duration(value).toSeconds() > 0;
        return switch (flag) {
            case URL -> urlFault(value);
            case MAX_LAG ->
                positive && duration(value).compareTo(Duration.ofHours(1)) <= 0
                        ? Optional.empty()
                        : Optional.of("cannot be " + value + "; use 1s to 1h");
            case RETENTION ->
                positive || value.matches("0[smhd]?")
                        ? Optional.empty()
                        : Optional.of("cannot be " + value + "; use a duration such as 36h or 30d, or 0 to keep all");
            default -> Optional.empty();
        };
    }

    /// Zero for a malformed value.
    public static Duration duration(String value) {
        return Durations.parse(value, Durations.GO_MAX).orElse(Duration.ZERO);
    }

    private static Optional<String> urlFault(String value) {
        try {
            return BackupUrl.parse(value) instanceof BackupUrl.Directory(String path) && !path.startsWith("/")
                    ? Optional.of(
                            "cannot be the relative path " + path + "; use an absolute one, or s3://BUCKET/PREFIX")
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    private static Flag flag(String name, String preset, String about) {
        return new Flag(name, new Flag.Kind.Text(), preset, Flag.Use.OBEYED, about);
    }
}
