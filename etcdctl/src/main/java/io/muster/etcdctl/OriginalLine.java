package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.common.flags.Flag;
import io.muster.common.flags.FlagScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells whether a line may have been written for etcdctl 2.3.8, whose faults scripts rely on.
final class OriginalLine {
    // No script written for 2.3.8 depends on how these fail. Its `import` took no export file.
    private static final Set<String> ADDED = Set.of(
            "lock",
            "elect",
            "register",
            "queue",
            "export",
            "import",
            "follow",
            "snapshot",
            "endpoint",
            "completion",
            "doctor",
            "confirm-new",
            "recover",
            "revert",
            "readdress");

    private OriginalLine() {}

    // A flag or argument of v3, such as in `get --prefix` or `get a z`, shows that the line was not written for 2.3.8.
    static boolean matches(List<String> args) {
        FlagScanner scanner = new FlagScanner(args);
        Verb.Leaf leaf = originalVerb(scanner, OriginalLine::isGlobalFlag);
        if (leaf == null) {
            return false;
        }
        List<Flag> flags = new ArrayList<>(leaf.flags());
        flags.removeAll(VerbTable.ADDED_FLAGS);
        flags.addAll(GlobalOptions.FLAGS);
        Operands operands = Operands.of(leaf.usage());
        List<String> rest = scanner.rest();
        try {
            Arguments line = Arguments.ofVerb(flags, rest.subList(1, rest.size()), operands.programAt());
            operands.refuseUnknownFlags(line);
            Operands.refuseSurplus(line, operands.max(), rest.getFirst());
            return true;
        } catch (BadFlag | CommandFailure _) {
            return false;
        }
    }

    static boolean hasAddedCommand(List<String> args) {
        return originalVerb(new FlagScanner(args), _ -> true) == null;
    }

    /// Advances to the verb; null unless 2.3.8 has it and every flag before it is allowed.
    private static Verb.@Nullable Leaf originalVerb(FlagScanner scanner, Predicate<String> allowedFlag) {
        List<Verb> verbs = VerbTable.ALL;
        while (scanner.next()) {
            if (scanner.isOperand()) {
                Verb verb = ADDED.contains(scanner.argument()) ? null : Verb.named(scanner.argument(), verbs);
                if (!(verb instanceof Verb.Group group)) {
                    return (Verb.Leaf) verb;
                }
                verbs = group.verbs();
            } else if (!scanner.isTerminator()) {
                if (!allowedFlag.test(scanner.name())) {
                    return null;
                }
                var _ = scanner.value(isGlobalSwitch(scanner.name()));
            }
        }
        return null;
    }

    private static boolean isGlobalFlag(String name) {
        return GlobalOptions.FLAGS.stream().anyMatch(flag -> flag.names().contains(name));
    }

    private static boolean isGlobalSwitch(String name) {
        return GlobalOptions.FLAGS.stream()
                .anyMatch(
                        flag -> flag.kind() == Flag.Kind.SWITCH && flag.names().contains(name));
    }
}
