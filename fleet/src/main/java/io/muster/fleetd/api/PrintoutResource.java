package io.muster.fleetd.api;

import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import java.util.Optional;
import java.util.function.BiFunction;

/// What `systemctl status` and `journalctl` print about a unit on its machine.
final class PrintoutResource {
    private final Registry registry;
    private final Machines machines;
    private final BiFunction<String, Question, Answer> answers;

    /// @param answers what a machine, by its id, answers to a question
    PrintoutResource(Registry registry, Machines machines, BiFunction<String, Question, Answer> answers) {
        this.registry = registry;
        this.machines = machines;
        this.answers = answers;
    }

    ApiAnswer status(String unit) {
        return ask(new Question.Status(unit));
    }

    ApiAnswer journal(ApiRequest request, String unit) {
        String lines = given(request, "lines").orElse("10");
        if (!lines.matches("\\d{1,9}")) {
            return ApiAnswer.error(400, "lines must be a number from 0 up, not \"" + lines + "\"");
        }
        String output = given(request, "output").orElse("short");
        return ask(new Question.Journal(unit, Integer.parseInt(lines), output, given(request, "after")));
    }

    private static Optional<String> given(ApiRequest request, String parameter) {
        return Optional.ofNullable(request.query().get(parameter)).map(values -> values.getFirst());
    }

    private ApiAnswer ask(Question question) {
        Optional<StoredUnit> unit = registry.unit(question.unit());
        if (unit.isEmpty()) {
            return ApiAnswer.error(404, "unit does not exist");
        }
        Optional<String> machine = unit.get().machine();
        if (machine.isEmpty()) {
            return ApiAnswer.error(409, "unit " + question.unit() + " is on no machine, or on all that fit");
        }
        if (machines.find(machine.get()).isEmpty()) {
            return ApiAnswer.error(409, "machine " + machine.get() + " of unit " + question.unit() + " is gone");
        }
        Answer answer = answers.apply(machine.get(), question);
        return answer.status() == 200
                ? new ApiAnswer(200, ApiAnswer.JSON, answer.text())
                : ApiAnswer.error(answer.status(), answer.text());
    }
}
