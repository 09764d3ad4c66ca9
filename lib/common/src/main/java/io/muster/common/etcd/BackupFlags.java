package io.muster.common.etcd;

import io.muster.common.flags.Durations;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The flags of the continuous backup, and the rules that a member and the validation of user-data share.
public final class BackupFlags {
    public static final String URL = "backup-url";
    public static final String KEY_FILE = "backup-key-file";
    public static final String MAX_LAG = "backup-max-lag";
    public static final String RETENTION = "backup-retention";
    public static final String RESTORE_AFTER = "backup-restore-after";
    public static final String START_EMPTY = "backup-start-empty";

    /// The value of `--backup-start-empty` that stands for every timeline.
    public static final String ALWAYS = "always";

    private static final String DEFAULT_MAX_LAG = "10s";
    private static final String TIMELINE = "[0-9a-f]{16}-[0-9a-f]{16}-[1-9][0-9]{0,8}(\\.[0-9a-f]{8})?";
    // A cluster must survive an election and a restart of its processes.
    private static final Duration MIN_RESTORE_AFTER = Duration.ofSeconds(10);

    public static final List<Flag> ALL = List.of(
            flag(URL, "", "back up continuously to s3://BUCKET/PREFIX or to a directory"),
            flag(KEY_FILE, "", "encrypt the backup with the key in this file"),
            flag(MAX_LAG, DEFAULT_MAX_LAG, "how far the backup may be behind; changes are uploaded twice as often"),
            flag(RETENTION, "7d", "how long past states stay restorable; 0 keeps all"),
            flag(
                    RESTORE_AFTER,
                    "",
                    "restore the backup on new machines once the whole cluster has been gone for this long; implies --join auto"),
            flag(START_EMPTY, "", "let a new cluster start empty although the backup has these timelines, or always"));

    /// What the other flags must provide for `--backup-restore-after`.
    ///
    /// @param heals whether there is a discovery token, or `--join kubernetes`
    /// @param maxLag the value of `--backup-max-lag`; empty for the default
    /// @param startEmpty the value of `--backup-start-empty`
    public record Others(boolean hasSecret, boolean heals, String maxLag, String startEmpty) {}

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
                positive || isZero(value)
                        ? Optional.empty()
                        : Optional.of("cannot be " + value + "; use a duration such as 36h or 30d, or 0 to keep all");
            case RESTORE_AFTER ->
                isZero(value) || duration(value).compareTo(MIN_RESTORE_AFTER) >= 0
                        ? Optional.empty()
                        : Optional.of("cannot be " + value
                                + "; use 10s or more, and longer than a restart of all machines, such as 10m");
            case START_EMPTY ->
                value.equals(ALWAYS) || timelines(value).stream().allMatch(name -> name.matches(TIMELINE))
                        ? Optional.empty()
                        : Optional.of(
                                "cannot be " + value
                                        + "; use the timelines that the waiting member names, with commas between them, or always");
            default -> Optional.empty();
        };
    }

    /// Like [#fault], for a valid value of `--backup-restore-after` that the other flags do not allow.
    public static Optional<String> restoreConflict(String value, Others others) {
        if (duration(value).isZero()) {
            return Optional.empty();
        }
        if (!others.hasSecret()) {
            return Optional.of("needs a cluster secret; set one, so that only your machines can replace the cluster");
        }
        if (!others.heals()) {
            return Optional.of(
                    "needs a place where new machines agree; use a discovery token, with join unset or auto, or the Helm chart");
        }
        if (others.startEmpty().equals(ALWAYS)) {
            return Optional.of("contradicts starting empty always; remove one of the two settings");
        }
        String lag = others.maxLag().isEmpty() ? DEFAULT_MAX_LAG : others.maxLag();
        Duration least = duration(lag).multipliedBy(2);
        return duration(value).compareTo(least) < 0
                ? Optional.of("cannot be " + value + " while the backup may lag by " + lag + "; use "
                        + least.toSeconds() + "s or more")
                : Optional.empty();
    }

    /// The names in a value of `--backup-start-empty`.
    public static List<String> timelines(String value) {
        return value.isEmpty()
                ? List.of()
                : Stream.of(value.split(",", -1)).map(String::strip).toList();
    }

    private static boolean isZero(String value) {
        return value.matches("0[smhd]?");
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
