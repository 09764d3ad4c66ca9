package io.muster.bench.chaos;

import org.jspecify.annotations.Nullable;

/// The effect of an operation on its key, as far as its client knows. Null stands for a missing key.
sealed interface Effect {
    /// An acknowledged operation. Its answer tells the value before, and so the value after. Both are equal for
    /// a read, and for a write whose condition failed.
    ///
    /// @param index the index of its event; 0 when it caused none
    record Known(@Nullable String before, @Nullable String after, long index) implements Effect {}

    /// A set without an answer. It takes effect at any later time, or never.
    record MaybeSet(String value) implements Effect {}

    /// A compare-and-swap without an answer.
    record MaybeSwap(String expected, String value) implements Effect {}

    /// A delete without an answer.
    record MaybeDelete() implements Effect {}
}
