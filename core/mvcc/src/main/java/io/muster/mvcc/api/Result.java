package io.muster.mvcc.api;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The response to a v3 request, or the reason for its rejection.
public sealed interface Result<T> {
    record Ok<T>(T value) implements Result<T> {}

    record Failed<T>(V3Error error) implements Result<T> {}

    static <T> Result<T> of(T value) {
        return new Ok<>(value);
    }

    default <U> Result<U> map(Function<? super T, ? extends U> function) {
        return flatMap(value -> Result.<U>of(function.apply(value)));
    }

    default <U> Result<U> flatMap(Function<? super T, Result<U>> function) {
        return switch (this) {
            case Ok<T> ok -> function.apply(ok.value());
            case Failed<T> failed -> failed.error().result();
        };
    }

    /// Continues with an asynchronous step, unless this is a failure.
    default <U> CompletableFuture<Result<U>> then(Function<? super T, CompletableFuture<Result<U>>> step) {
        return switch (this) {
            case Ok<T> ok -> step.apply(ok.value());
            case Failed<T> failed ->
                CompletableFuture.completedFuture(failed.error().result());
        };
    }
}
