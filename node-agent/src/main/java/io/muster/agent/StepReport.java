package io.muster.agent;

import io.muster.agent.machine.StepResult;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.UnitCommand;
import io.muster.common.etcd.ClusterSecret;
import java.util.Optional;
import java.util.stream.Stream;

/// A step of a plan and its result.
///
/// @param result a key of [Result]
/// @param detail the cause, or empty when the result is enough
record StepReport(String result, String step, String reason, String detail) {
    /// The result of a step. Programs read the keys in saved reports, so these never change.
    enum Result {
        DONE("done", "done"),
        UNCHANGED("unchanged", "unchanged"),
        SKIPPED("left", "skipped"),
        REFUSED("refused", "refused"),
        JOB_FAILED("unheeded", "job failed"),
        FAILED("failed", "failed"),
        PENDING("pending", "pending"),
        QUEUED("queued", "queued"),
        NOT_REACHED("not reached", "not reached");

        private final String key;
        private final String word;

        Result(String key, String word) {
            this.key = key;
            this.word = word;
        }

        String key() {
            return key;
        }

        /// The word for people.
        @Override
        public String toString() {
            return word;
        }
    }

    static StepReport of(Step step, StepResult result) {
        return switch (result) {
            case StepResult.Done _ -> of(step, Result.DONE, "");
            case StepResult.Unchanged _ -> of(step, Result.UNCHANGED, "");
            case StepResult.Skipped skipped -> of(step, Result.SKIPPED, skipped.why());
            case StepResult.Refused refused -> of(step, Result.REFUSED, refused.why());
            case StepResult.JobFailed jobFailed -> of(step, Result.JOB_FAILED, jobFailed.why());
            case StepResult.Failed failed -> of(step, Result.FAILED, failed.why());
            case StepResult.Pending _ -> of(step, Result.PENDING, "");
            case StepResult.Queued _ -> of(step, Result.QUEUED, "");
        };
    }

    static StepReport of(Step step, Result result, String detail) {
        return new StepReport(
                result.key(), ClusterSecret.redact(step.action()), step.reason(), ClusterSecret.redact(detail));
    }

    boolean is(Result expected) {
        return result.equals(expected.key());
    }

    boolean unfinished() {
        return is(Result.PENDING) || is(Result.QUEUED);
    }

    boolean unsuccessful() {
        return is(Result.FAILED) || is(Result.JOB_FAILED) || is(Result.REFUSED);
    }

    String problem() {
        return "cannot %s: %s".formatted(step, detail);
    }

    /// The unit command that this step is. It is read from the text, which reports of earlier releases have too.
    Optional<Step.CommandUnit> unitCommand() {
        String[] words = step.split(" ", 2);
        return words.length < 2 || step.equals(new Step.ReloadUnits(reason).action())
                ? Optional.empty()
                : UnitCommand.of(words[0]).map(command -> new Step.CommandUnit(words[1], command, reason));
    }

    /// The unit that this step enables.
    Optional<String> enabledUnit() {
        return step.startsWith("enable ") ? Optional.of(step.split(" ", -1)[1]) : Optional.empty();
    }

    /// The result in a word for people. A report of another build may have a key that is unknown here.
    String word() {
        return Stream.of(Result.values())
                .filter(known -> known.key().equals(result))
                .map(Result::toString)
                .findFirst()
                .orElse(result);
    }

    /// One line with the result, the step and its reason.
    @Override
    public String toString() {
        return "%-10s %s  # %s%s".formatted(word(), step, reason, detail.isEmpty() ? "" : ": " + detail);
    }
}
