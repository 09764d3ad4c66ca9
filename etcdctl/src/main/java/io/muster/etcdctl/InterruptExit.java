package io.muster.etcdctl;

import io.muster.client.ExitCode;

/// A shutdown hook for commands that run until they are interrupted. While it is open, SIGINT and SIGTERM end
/// the process with exit code 0.
final class InterruptExit implements AutoCloseable {
    private final Thread atShutdown;

    InterruptExit(Terminal terminal) {
        atShutdown = new Thread(() -> {
            terminal.out().flush();
            Runtime.getRuntime().halt(ExitCode.OK.number());
        });
        Runtime.getRuntime().addShutdownHook(atShutdown);
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atShutdown);
    }
}
