package io.muster.storage;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a member remembers of damage in its files, and how far their replacement has come.
///
/// @param finding the file and what is wrong with it
/// @param vote the last one that is known, because the damage may have destroyed its record
public record DamageMark(Stage stage, String finding, LogRecord.Vote vote) {
    private static final Pattern TEXT = Pattern.compile(
            "format=1 stage=(found|granted|moved) term=(\\d{1,9}) vote=(\\p{XDigit}{1,16})\n(.*)\n", Pattern.DOTALL);

    /// The steps of a repair.
    public enum Stage {
        /// The files are still in use.
        FOUND,
        /// A quorum has granted the repair, and the files are being set aside.
        GRANTED,
        /// The files are set aside, and the new WAL may lack the vote.
        MOVED
    }

    DamageMark at(Stage next) {
        return new DamageMark(next, finding, vote);
    }

    String toText() {
        return "format=1 stage=" + stage.name().toLowerCase(Locale.ROOT) + " term=" + vote.term() + " vote="
                + Long.toHexString(vote.votedFor()) + "\n" + finding + "\n";
    }

    /// Reads the text of [#toText]. Any other text still tells of damage, and never permits moving files.
    static DamageMark parse(String text) {
        Matcher fields = TEXT.matcher(text);
        if (!fields.matches()) {
            return new DamageMark(Stage.FOUND, "the record of earlier damage is damaged", new LogRecord.Vote(0, 0));
        }
        return new DamageMark(
                Stage.valueOf(fields.group(1).toUpperCase(Locale.ROOT)),
                fields.group(4),
                new LogRecord.Vote(Long.parseLong(fields.group(2)), Long.parseUnsignedLong(fields.group(3), 16)));
    }
}
