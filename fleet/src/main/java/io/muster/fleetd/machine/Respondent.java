package io.muster.fleetd.machine;

import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.unit.UnitName;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Inquiries;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows what people ask about units: of this machine by itself, of another one by asking that.
final class Respondent {
    private static final Logger LOG = LoggerFactory.getLogger(Respondent.class);
    private static final Duration TAKEN = Duration.ofSeconds(5);
    private static final Duration ANSWERED = Program.LIMIT.plusSeconds(2);
    private static final int ASKED_MAX = 64;
    private static final int ANSWERED_MAX = 16;

    private final String id;
    private final Inquiries inquiries;
    private final Path units;
    private final Systemd systemd;
    private final boolean localOnly;
    private final Semaphore asking = new Semaphore(ASKED_MAX);
    private final Semaphore answering = new Semaphore(ANSWERED_MAX);

    /// @param id that of this machine
    /// @param units the directory of the unit files
    /// @param localOnly whether to refuse other machines, so that no journal passes through the keyspace
    Respondent(String id, Inquiries inquiries, Path units, Systemd systemd, boolean localOnly) {
        this.localOnly = localOnly;
        this.id = id;
        this.inquiries = inquiries;
        this.units = units;
        this.systemd = systemd;
    }

    /// Asks the machine of a unit, and waits for its answer.
    Answer ask(String machine, Question question) {
        if (!asking.tryAcquire()) {
            return busy(ASKED_MAX);
        }
        try {
            if (!machine.equals(id)) {
                return inquiries.ask(machine, question, TAKEN, ANSWERED);
            }
            var answer = new CompletableFuture<Answer>();
            answer(question, answer::complete);
            return answer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Answer(503, "this daemon ends");
        } finally {
            asking.release();
        }
    }

    /// Takes the questions of other machines, as soon as there are any.
    Duration receive() throws InterruptedException {
        for (Inquiries.Received received : inquiries.receive()) {
            if (localOnly) {
                reply(received, new Answer(503, "machine " + id + " has disable_remote_journal set"));
                continue;
            }
            inquiries.take(received, ANSWERED);
            answer(received.question(), answer -> reply(received, answer));
        }
        return Duration.ZERO;
    }

    private void reply(Inquiries.Received received, Answer answer) {
        try {
            inquiries.answer(received, answer);
        } catch (KeyspaceUnavailable e) {
            LOG.warn("no answer about {}: {}", received.question().unit(), e.getMessage());
        }
    }

    /// A thread of the system each, as a virtual one would not let others run while it waits for a program.
    private void answer(Question question, Consumer<Answer> asker) {
        if (!answering.tryAcquire()) {
            asker.accept(busy(ANSWERED_MAX));
            return;
        }
        Thread.ofPlatform().daemon().name("answer").start(() -> {
            try {
                asker.accept(answer(question));
            } finally {
                answering.release();
            }
        });
    }

    private Answer answer(Question question) {
        try {
            String unit = UnitName.parse(question.unit()).full();
            return Files.isRegularFile(units.resolve(unit))
                    ? systemd.answer(question)
                    : new Answer(409, "unit " + unit + " is not on machine " + id);
        } catch (IllegalArgumentException e) {
            return new Answer(400, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return new Answer(500, "machine " + id + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Answer(503, "machine " + id + " leaves");
        }
    }

    private static Answer busy(int questions) {
        return new Answer(503, questions + " questions are open already: try again soon");
    }
}
