package io.muster.client;

import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One idempotent request with the results of [Failover#ask]. Once the first endpoints have had their head start, it
/// goes to all others at once.
final class Race {
    private static final Duration HEAD_START = Duration.ofMillis(250);

    private final Failover<Endpoint, CommandFailure> failover;
    private final Transport<Endpoint, CommandFailure> transport;
    private final HttpRequest request;
    private final Deadline deadline;
    private final List<Attempt> started = new ArrayList<>();
    private final BlockingQueue<Attempt> ended = new LinkedBlockingQueue<>();

    private final class Attempt implements Runnable {
        private final Endpoint endpoint;
        private @Nullable HttpResponse response;
        private @Nullable Exception failure;

        Attempt(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public void run() {
            try {
                response = new Failover<>(List.of(endpoint), 0, transport).ask(request, deadline);
            } catch (ClusterUnavailable | CommandFailure | RuntimeException e) {
                failure = e;
            } finally {
                ended.add(this);
            }
        }
    }

    Race(
            Failover<Endpoint, CommandFailure> failover,
            Transport<Endpoint, CommandFailure> transport,
            HttpRequest request,
            Deadline deadline) {
        this.failover = failover;
        this.transport = transport;
        this.request = request;
        this.deadline = deadline;
    }

    HttpResponse run() throws ClusterUnavailable, CommandFailure {
        List<Endpoint> endpoints = failover.endpoints();
        int first = failover.preferredIndex();
        Deadline headStart = Deadline.in(HEAD_START);
        int failed = 0;
        while (failed < endpoints.size()) {
            while (started.size() < endpoints.size() && (started.size() == failed || headStart.hasPassed())) {
                start(endpoints.get((first + started.size()) % endpoints.size()));
            }
            Attempt attempt = next(started.size() < endpoints.size() ? headStart : Deadline.NONE);
            if (attempt == null) {
                continue;
            }
            if (attempt.response != null && attempt.response.status() < 500) {
                failover.prefer((first + started.indexOf(attempt)) % endpoints.size());
                return attempt.response;
            }
            if (attempt.failure instanceof CommandFailure e) {
                throw e;
            }
            if (attempt.failure instanceof RuntimeException e) {
                throw e;
            }
            failed++;
        }
        // Status 501 of the last endpoint is a response.
        HttpResponse last = started.getLast().response;
        if (last == null) {
            throw unavailable();
        }
        return last;
    }

    private void start(Endpoint endpoint) {
        Attempt attempt = new Attempt(endpoint);
        started.add(attempt);
        // Virtual threads would add to the start-up of every command.
        Thread.ofPlatform().daemon().name("request").start(attempt);
    }

    // Like a request on the caller's thread, this leaves an interrupt for later.
    private @Nullable Attempt next(Deadline end) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return end.limited()
                            ? ended.poll(end.endNanos() - System.nanoTime(), TimeUnit.NANOSECONDS)
                            : ended.take();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private ClusterUnavailable unavailable() {
        List<String> errors = new ArrayList<>();
        boolean cutOff = false;
        HttpResponse serverError = null;
        for (Attempt attempt : started) {
            if (attempt.failure instanceof ClusterUnavailable e) {
                errors.add(e.lastError());
                cutOff |= e.wasCutOff();
                serverError = e.serverError();
            } else if (attempt.response != null) {
                errors.add(transport.serverError(attempt.endpoint, attempt.response.status()));
            }
        }
        return new ClusterUnavailable(errors, false, cutOff, serverError);
    }
}
