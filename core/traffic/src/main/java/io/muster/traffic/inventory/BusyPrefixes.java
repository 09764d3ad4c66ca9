package io.muster.traffic.inventory;

import io.muster.traffic.inventory.SeenClient.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Estimates a client's busiest prefixes in fixed memory, with the Space-Saving algorithm. Each key counts for its
/// directories on the first three levels, so that `/jobs/` stands out even if every job has its own. Not thread-safe.
final class BusyPrefixes {
    private static final int SLOTS = 16;
    private static final int LEVELS = 3;
    private static final int CHARS_MAX = 64;
    private static final int SHOWN = 3;
    private static final double SHARE_MIN = 0.1;
    private static final double DECAY = 0.8;

    private final List<Slot> slots = new ArrayList<>();
    private double total;

    private static final class Slot {
        String prefix = "";
        // What is certain, and what it took over from the slot's previous prefix.
        double count;
        double inherited;
    }

    /// @param weight the number of requests that this sample stands for
    void add(String key, int weight) {
        total += weight;
        String start = key.substring(0, Math.min(key.length(), CHARS_MAX));
        int slash = start.indexOf('/', 1);
        if (slash < 0) {
            count(beforeNumber(start), weight);
        }
        for (int level = 0; level < LEVELS && slash >= 0; level++) {
            count(start.substring(0, slash + 1), weight);
            slash = start.indexOf('/', slash + 1);
        }
    }

    /// Lets earlier requests count less.
    void decay() {
        total *= DECAY;
        for (Slot slot : slots) {
            slot.count *= DECAY;
            slot.inherited *= DECAY;
        }
    }

    /// The busiest first. The share of a directory excludes those of the listed ones below it.
    List<Prefix> busiest() {
        List<Prefix> found = new ArrayList<>();
        for (Slot slot : slots.stream()
                .sorted(Comparator.comparingInt(each -> -each.prefix.length()))
                .toList()) {
            double share = slot.count / total;
            for (Prefix below : found) {
                share -= slot.prefix.endsWith("/") && below.prefix().startsWith(slot.prefix) ? below.share() : 0;
            }
            if (share >= SHARE_MIN) {
                found.add(new Prefix(slot.prefix, share));
            }
        }
        return largest(found);
    }

    static List<Prefix> largest(List<Prefix> prefixes) {
        return prefixes.stream()
                .sorted(Comparator.comparingDouble(each -> -each.share()))
                .limit(SHOWN)
                .map(each -> new Prefix(each.prefix(), Math.round(each.share() * 100) / 100.0))
                .toList();
    }

    // Keys without a directory often differ only in a counter.
    private static String beforeNumber(String key) {
        for (int i = 1; i < key.length(); i++) {
            if (Character.isDigit(key.charAt(i))) {
                return key.substring(0, i);
            }
        }
        return key;
    }

    private void count(String prefix, int weight) {
        Slot least = null;
        for (Slot slot : slots) {
            if (slot.prefix.equals(prefix)) {
                slot.count += weight;
                return;
            }
            if (least == null || slot.count + slot.inherited < least.count + least.inherited) {
                least = slot;
            }
        }
        if (least == null || slots.size() < SLOTS) {
            least = new Slot();
            slots.add(least);
        }
        least.prefix = prefix;
        least.inherited += least.count;
        least.count = weight;
    }
}
