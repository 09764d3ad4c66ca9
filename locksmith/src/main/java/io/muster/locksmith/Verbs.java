package io.muster.locksmith;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.keyspace.reboot.LockOutcome;
import io.muster.keyspace.reboot.LockOutcome.Done;
import io.muster.keyspace.reboot.LockOutcome.Refused;
import io.muster.keyspace.reboot.Semaphore;
import java.io.PrintStream;
import java.util.List;

/// What `locksmithctl` can do, in the words of the original.
record Verbs(Options options, Machine machine, PrintStream out, PrintStream errors) {
    void run(LockVerb verb, List<String> words) throws CommandFailure, InterruptedException {
        switch (verb) {
            case STATUS -> show(granted("reading the lock", lock().status()).now());
            case LOCK -> granted("locking", lock().take(machine(words), isThis(words)));
            case UNLOCK -> granted("unlocking", lock().release(machine(words)));
            case SET_MAX -> resize(words);
            case REBOOT -> reboot();
            case SEND_NEED_REBOOT -> machine.announceReboot();
        }
    }

    private ClusterLock lock() throws CommandFailure {
        return options.lock(errors);
    }

    private String machine(List<String> words) throws CommandFailure {
        return words.isEmpty() ? machine.id() : words.getFirst();
    }

    private boolean isThis(List<String> words) throws CommandFailure {
        return words.isEmpty() || machine.isThis(words.getFirst());
    }

    private void show(Semaphore now) {
        out.println("Available: " + now.free());
        out.println("Max: " + now.places());
        if (!now.holders().isEmpty()) {
            out.println();
            out.println("MACHINE ID");
            now.holders().forEach(out::println);
        }
    }

    private void resize(List<String> words) throws CommandFailure {
        if (words.size() != 1) {
            throw failure("New maximum value must be set.");
        }
        int places;
        try {
            places = Integer.parseInt(words.getFirst());
        } catch (NumberFormatException e) {
            places = -1;
        }
        if (places < 0) {
            throw failure("Invalid maximum value: " + words.getFirst());
        }
        Done done = granted("setting value", lock().resize(places));
        out.println("Old-Max: " + done.before().places());
        out.println("Max: " + done.now().places());
    }

    private void reboot() throws CommandFailure, InterruptedException {
        if (!machine.isRoot()) {
            throw failure("Must be root to initiate reboot.");
        }
        ClusterLock lock = lock();
        String id = machine.id();
        granted("locking", lock.take(id, true));
        if (!machine.reboot()) {
            lock.release(id);
            throw failure("Error rebooting: systemd refused, and the lock is free again");
        }
    }

    private static Done granted(String doing, LockOutcome outcome) throws CommandFailure {
        return switch (outcome) {
            case Done done -> done;
            case Refused refused -> throw failure("Error " + doing + ": " + refused.text());
        };
    }

    private static CommandFailure failure(String text) {
        return new CommandFailure(ExitCode.BAD_ARGUMENTS, text);
    }
}
