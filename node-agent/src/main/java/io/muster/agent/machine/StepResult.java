package io.muster.agent.machine;

/// The result of a step.
public sealed interface StepResult {
    /// The machine was changed.
    record Done() implements StepResult {}

    /// The machine was in this state already.
    record Unchanged() implements StepResult {}

    /// The machine has no means for this step.
    record Skipped(String why) implements StepResult {}

    /// A file or link of another user is in the way. The plan continues.
    record Refused(String why) implements StepResult {}

    /// systemd accepted the command, and the job failed. The plan continues.
    record JobFailed(String why) implements StepResult {}

    /// The step is impossible, and later steps do not depend on it. The plan continues.
    record Failed(String why) implements StepResult {}

    /// The unit has a job that this process must not wait for.
    record Pending() implements StepResult {}

    /// The command has not been sent, because an earlier unit or the boot must finish first.
    record Queued() implements StepResult {}
}
