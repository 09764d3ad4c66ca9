package io.muster.locksmith;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The commands of `locksmithctl`. Each takes at most one argument and has no options of its own.
enum LockVerb {
    STATUS("", "show the available lock slots and the current holders"),
    LOCK("[ID]", "acquire a lock slot for this machine, or for machine ID"),
    UNLOCK("[ID]", "release the lock slot of this machine, or of machine ID"),
    SET_MAX("N", "allow N machines to reboot at the same time"),
    REBOOT("", "acquire a lock slot and reboot this machine; release it later with unlock"),
    SEND_NEED_REBOOT("", "signal to local programs that a reboot is needed");

    private final String operand;
    private final String summary;

    LockVerb(String operand, String summary) {
        this.operand = operand;
        this.summary = summary;
    }

    static Optional<LockVerb> named(String word) {
        return Stream.of(values()).filter(verb -> verb.word().equals(word)).findFirst();
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    int maxArguments() {
        return operand.isEmpty() ? 0 : 1;
    }

    String usage() {
        return (word() + " " + operand).strip();
    }

    String helpLine() {
        return "   %-17s %s\n".formatted(usage(), summary);
    }
}
