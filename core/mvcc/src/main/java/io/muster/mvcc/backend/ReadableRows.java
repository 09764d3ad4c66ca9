package io.muster.mvcc.backend;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads tables around their damaged parts. A backend fails where it cannot tell the newest version of a row, so what
/// it does return is never outdated.
public record ReadableRows(TableReader tables) {
    /// The search for the end of a damaged part tells keys apart by this many bytes beyond the last readable key.
    private static final int SEARCH_BYTES = 32;

    private static final int MAX_SEARCH_BYTES = 1024;

    /// The unknown rows between two readable ones.
    ///
    /// @param after empty at the start of the table
    /// @param before null at its end
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Gap(byte[] after, byte @Nullable [] before) {
        public boolean contains(byte[] key) {
            return Arrays.compareUnsigned(after, key) < 0
                    && (before == null || Arrays.compareUnsigned(key, before) < 0);
        }
    }

    /// Null if the row is missing or unreadable.
    public byte @Nullable [] get(Table table, byte[] key) {
        try {
            return tables.get(table, key);
        } catch (DamagedStoreException _) {
            return null;
        }
    }

    /// Visits the readable rows in order, and returns the gaps between them.
    public List<Gap> forEach(Table table, Consumer<Cursor> visitor) {
        List<Gap> gaps = new ArrayList<>();
        byte[] last = {};
        byte[] from = last;
        boolean inGap = false;
        while (from != null) {
            try (Cursor rows = tables.scan(table, from, null)) {
                Step step = step(rows);
                for (; step == Step.ROW; step = step(rows)) {
                    if (inGap) {
                        gaps.add(new Gap(last, rows.key()));
                        inGap = false;
                    }
                    last = rows.key();
                    visitor.accept(rows);
                }
                inGap |= step == Step.DAMAGE;
                from = step == Step.END
                        ? null
                        : firstReadableAfter(table, Arrays.compareUnsigned(last, from) < 0 ? from : last);
            }
        }
        if (inGap) {
            gaps.add(new Gap(last, null));
        }
        return gaps;
    }

    private enum Step {
        ROW,
        END,
        DAMAGE
    }

    private static Step step(Cursor rows) {
        try {
            return rows.next() ? Step.ROW : Step.END;
        } catch (DamagedStoreException _) {
            return Step.DAMAGE;
        }
    }

    /// Takes keys for numbers of one length, doubles the distance until a seek succeeds, and then halves it.
    private byte @Nullable [] firstReadableAfter(Table table, byte[] key) {
        int length = Math.min(key.length + SEARCH_BYTES, MAX_SEARCH_BYTES);
        BigInteger max = BigInteger.ONE.shiftLeft(8 * length).subtract(BigInteger.ONE);
        BigInteger bad = new BigInteger(1, Arrays.copyOf(key, length));
        BigInteger good = null;
        for (BigInteger distance = BigInteger.ONE; good == null; distance = distance.shiftLeft(1)) {
            if (bad.equals(max)) {
                return null;
            }
            BigInteger probe = bad.add(distance).min(max);
            if (isReadable(table, bytes(probe, length))) {
                good = probe;
            } else {
                bad = probe;
            }
        }
        while (good.subtract(bad).compareTo(BigInteger.ONE) > 0) {
            BigInteger middle = good.add(bad).shiftRight(1);
            if (isReadable(table, bytes(middle, length))) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return bytes(good, length);
    }

    private boolean isReadable(Table table, byte[] from) {
        try (Cursor rows = tables.scan(table, from, null)) {
            return step(rows) != Step.DAMAGE;
        }
    }

    private static byte[] bytes(BigInteger number, int length) {
        byte[] withLeadingOne = number.setBit(8 * length).toByteArray();
        return Arrays.copyOfRange(withLeadingOne, 1, length + 1);
    }
}
