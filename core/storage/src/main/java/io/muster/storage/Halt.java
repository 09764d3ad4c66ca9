package io.muster.storage;

/// The end of the process after a fault that makes it unsafe to continue. A disk that has failed once may
/// have lost data that it should keep, and may still report success on the next try.
public interface Halt {
    /// A constant, because there may be no heap to build a line.
    String OUT_OF_MEMORY = "member halted after an OutOfMemoryError; free memory or raise -Xmx, then restart it";

    /// Ends the process at once, with this as its last line. Returns only in tests and embedded members; the
    /// caller must then stop by itself.
    void halt(String line);

    /// The same, with the fault that caused it.
    default void halt(String line, Throwable fault) {
        halt(line);
    }

    /// Ends the JVM without its shutdown hooks, which could still acknowledge writes.
    static Halt process() {
        return line -> {
            System.err.println(line);
            System.err.flush();
            Runtime.getRuntime().halt(1);
        };
    }
}
