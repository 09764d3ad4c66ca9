package io.muster.embedded;

import io.muster.storage.Halt;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The threads of a running member, and the first fatal fault among them. The distribution exits when its heap is
/// exhausted; here, that halts the member instead. Recording a fault therefore allocates nothing.
final class MemberThreads extends ThreadGroup implements Halt {
    // Resolved now, because loading a class needs heap.
    private static final Class<OutOfMemoryError> EXHAUSTED = OutOfMemoryError.class;
    private static final long HEAP_POLL_MILLIS = 500;
    private static final int SECONDS_FOR_DEAD_THREADS = 20;
    private static final int BYTES_FOR_CLOSING = 4 << 20;

    private volatile @Nullable String fault;
    private volatile boolean finished;

    MemberThreads(String member) {
        super("muster: " + member);
    }

    /// Runs a task to its end on a thread of this group, because an interrupt of the caller would close the member's
    /// files. The threads that it starts join the group.
    <T> T call(String what, Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        Thread.ofPlatform().group(this).name("muster: " + what).start(result);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return result.get(SECONDS_FOR_DEAD_THREADS, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (TimeoutException e) {
                    // Jetty and Netty wait forever for a thread that has died.
                    if (ranOutOfMemory()) {
                        throw new MusterException(
                                "cannot " + what + ": an OutOfMemoryError has ended some of its threads;"
                                        + " call System.exit(), and raise -Xmx",
                                e);
                    }
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new MusterException(
                    "cannot " + what + ": " + Objects.requireNonNullElse(cause.getMessage(), cause), cause);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    Optional<String> fault() {
        return Optional.ofNullable(fault);
    }

    boolean hasFault() {
        return fault != null;
    }

    @Override
    public synchronized void halt(String line) {
        if (fault == null && !finished) {
            fault = line;
            notifyAll();
        }
    }

    /// Takes the cause of a thread's end. The server handles all other causes as it does in its own process.
    void threadFailed(Throwable cause) {
        if (EXHAUSTED.isInstance(cause)) {
            halt(Halt.OUT_OF_MEMORY);
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable cause) {
        threadFailed(cause);
        super.uncaughtException(thread, cause);
    }

    /// Ignores later faults. They come from threads of the JDK that this member was merely the first to use.
    synchronized void finish() {
        finished = true;
        notifyAll();
    }

    /// Waits for a fault, and then for free heap, because closing a member without any would fail halfway.
    ///
    /// @return false if the member was stopped before
    boolean awaitFault() throws InterruptedException {
        synchronized (this) {
            while (fault == null && !finished) {
                wait();
            }
        }
        while (!finished && !hasFreeHeap()) {
            Thread.sleep(HEAP_POLL_MILLIS);
        }
        return !finished;
    }

    private boolean ranOutOfMemory() {
        return Halt.OUT_OF_MEMORY.equals(fault);
    }

    // A trial allocation, because Runtime.freeMemory() counts garbage as used.
    private boolean hasFreeHeap() {
        try {
            return !ranOutOfMemory() || new byte[BYTES_FOR_CLOSING].length > 0;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
