package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The changes that an import needs. Keys that the file does not name stay as they are.
final class ImportPlan {
    private final List<Step> steps = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final Source source;
    private int unchanged;

    /// One change.
    ///
    /// @param made whether it creates the key
    record Step(KeyCommand command, Key key, boolean made) {
        @Override
        public String toString() {
            return (made ? "+ " : "~ ") + key;
        }
    }

    /// Reads the existing keys.
    interface Source {
        /// Null when the key does not exist.
        @Nullable
        Subtree read(Key key) throws CommandFailure;
    }

    /// Compares the file's content with the existing keys.
    ImportPlan(Subcommand.Import wanted, Source source) throws CommandFailure {
        this.source = source;
        compare(wanted.key(), wanted.wanted(), source.read(wanted.key()), wanted.isOrigin());
    }

    List<Step> steps() {
        return steps;
    }

    /// The conflicts that prevent the import, one on each line.
    List<String> conflicts() {
        return conflicts;
    }

    /// The number of keys that already have their value.
    int unchanged() {
        return unchanged;
    }

    private void compare(Key at, Subtree wanted, @Nullable Subtree present, boolean clearTtl) throws CommandFailure {
        switch (wanted) {
            case Subtree.Leaf leaf -> compareLeaf(at, leaf, present);
            case Subtree.Branch branch -> compareBranch(at, branch, present, clearTtl);
        }
    }

    private void compareLeaf(Key at, Subtree.Leaf wanted, @Nullable Subtree present) {
        if (present instanceof Subtree.Branch || at.isRoot()) {
            conflicts.add(at + ": is a directory, but has a value in the file");
        } else if (wanted.ttl() == 0 && wanted.equals(present)) {
            unchanged++;
        } else {
            steps.add(new Step(new Command.Set(at, false, wanted.value(), ttl(wanted), false), at, present == null));
        }
    }

    private void compareBranch(Key at, Subtree.Branch wanted, @Nullable Subtree present, boolean clearTtl)
            throws CommandFailure {
        if (present instanceof Subtree.Leaf) {
            conflicts.add(at + ": has a value, but is a directory in the file");
            return;
        }
        for (Map.Entry<String, Subtree> child : wanted.children().entrySet()) {
            Key key = at.child(child.getKey());
            Subtree existing = null;
            if (present instanceof Subtree.Branch branch) {
                // Listings omit hidden keys.
                existing = key.isHidden() ? source.read(key) : branch.children().get(child.getKey());
            }
            compare(key, child.getValue(), existing, true);
        }
        if (at.isRoot()) {
            return;
        }
        // The TTL comes last: if the directory expired meanwhile, the next key would create it again, permanently.
        if (present == null && wanted.children().isEmpty()) {
            steps.add(new Step(new Command.Create(at, true, "", ttl(wanted)), at, true));
        } else if (wanted.ttl() != 0 || (clearTtl && present != null && present.ttl() != 0)) {
            steps.add(new Step(new Command.Update(at, true, "", ttl(wanted), false), at, present == null));
        }
    }

    private static @Nullable Duration ttl(Subtree wanted) {
        return wanted.ttl() == 0 ? null : Duration.ofSeconds(wanted.ttl());
    }
}
