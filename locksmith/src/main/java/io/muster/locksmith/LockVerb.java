package io.muster.locksmith;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The commands of `locksmithctl`. Each takes at most one argument and has no options of its own.
enum LockVerb {
    STATUS("", "show the free lock slots and the holders of the others"),
    LOCK("[ID]", "take a slot for this machine, or for another one"),
    UNLOCK("[ID]", "release it"),
    SET_MAX("N", "let N machines reboot at the same time"),
    REBOOT("", "take a slot and reboot this machine; unlock releases it afterwards"),
    SEND_NEED_REBOOT("", "signal to programs on this machine that a reboot is due");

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
