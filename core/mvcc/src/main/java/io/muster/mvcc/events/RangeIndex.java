package io.muster.mvcc.events;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Finds the key ranges that contain a key, in logarithmic time for each. It is an interval tree, balanced as a treap.
public final class RangeIndex<T> {
    /// The members that have the same interest.
    public static final class Group<T> {
        private final Set<T> members = LinkedHashSet.newLinkedHashSet(1);
        private final Interest interest;
        private final byte[] start;
        private final byte @Nullable [] end;
        private final long priority;
        private byte @Nullable [] highestEnd;
        private @Nullable Group<T> left;
        private @Nullable Group<T> right;

        private Group(Interest interest, long priority) {
            this.interest = interest;
            KeyRange range = interest.range();
            ByteString rangeEnd = range.end();
            this.start = range.start().toByteArray();
            this.end = rangeEnd == null ? null : rangeEnd.toByteArray();
            this.highestEnd = end;
            this.priority = priority;
        }

        public Interest interest() {
            return interest;
        }

        /// In the order in which they were added.
        public Set<T> members() {
            return members;
        }

        private int compareTo(Group<T> other) {
            int order = Arrays.compareUnsigned(start, other.start);
            order = order != 0 ? order : compareEnds(end, other.end);
            return order != 0 ? order : Integer.compare(interest.options(), other.interest.options());
        }

        private Group<T> withChildren(@Nullable Group<T> newLeft, @Nullable Group<T> newRight) {
            left = newLeft;
            right = newRight;
            highestEnd = end;
            if (newLeft != null && compareEnds(newLeft.highestEnd, highestEnd) > 0) {
                highestEnd = newLeft.highestEnd;
            }
            if (newRight != null && compareEnds(newRight.highestEnd, highestEnd) > 0) {
                highestEnd = newRight.highestEnd;
            }
            return this;
        }
    }

    private final LongSupplier priorities;
    private @Nullable Group<T> root;

    RangeIndex(LongSupplier priorities) {
        this.priorities = priorities;
    }

    /// Returns the group to pass to [#remove].
    Group<T> add(Interest interest, T member) {
        Group<T> fresh = new Group<>(interest, priorities.getAsLong());
        Group<T> group = root;
        for (int order; group != null && (order = fresh.compareTo(group)) != 0; ) {
            group = order < 0 ? group.left : group.right;
        }
        if (group == null) {
            group = fresh;
            root = insert(root, fresh);
        }
        group.members.add(member);
        return group;
    }

    void remove(Group<T> group, T member) {
        if (group.members.remove(member) && group.members.isEmpty()) {
            root = delete(root, group);
        }
    }

    /// The visitor must not change the index.
    void visit(ByteString key, Consumer<Group<T>> visitor) {
        visit(root, key.toByteArray(), visitor);
    }

    private void visit(@Nullable Group<T> from, byte[] key, Consumer<Group<T>> visitor) {
        for (Group<T> node = from; node != null && compareEnds(key, node.highestEnd) < 0; node = node.right) {
            visit(node.left, key, visitor);
            if (Arrays.compareUnsigned(key, node.start) < 0) {
                return;
            }
            if (compareEnds(key, node.end) < 0) {
                visitor.accept(node);
            }
        }
    }

    private Group<T> insert(@Nullable Group<T> node, Group<T> fresh) {
        if (node == null) {
            return fresh;
        }
        if (fresh.compareTo(node) < 0) {
            Group<T> child = insert(node.left, fresh);
            return child.priority > node.priority
                    ? child.withChildren(child.left, node.withChildren(child.right, node.right))
                    : node.withChildren(child, node.right);
        }
        Group<T> child = insert(node.right, fresh);
        return child.priority > node.priority
                ? child.withChildren(node.withChildren(node.left, child.left), child.right)
                : node.withChildren(node.left, child);
    }

    private @Nullable Group<T> delete(@Nullable Group<T> node, Group<T> group) {
        if (node == null) {
            return null;
        }
        int order = group.compareTo(node);
        if (order == 0) {
            return join(node.left, node.right);
        }
        return order < 0
                ? node.withChildren(delete(node.left, group), node.right)
                : node.withChildren(node.left, delete(node.right, group));
    }

    private @Nullable Group<T> join(@Nullable Group<T> low, @Nullable Group<T> high) {
        if (low == null || high == null) {
            return low == null ? high : low;
        }
        return low.priority > high.priority
                ? low.withChildren(low.left, join(low.right, high))
                : high.withChildren(join(low, high.left), high.right);
    }

    /// Null is above all keys.
    private static int compareEnds(byte @Nullable [] one, byte @Nullable [] other) {
        return one == null || other == null
                ? Boolean.compare(one == null, other == null)
                : Arrays.compareUnsigned(one, other);
    }
}
