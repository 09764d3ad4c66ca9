package io.muster.fleet.plan;

/// One thing that an agent has its machine do.
public sealed interface AgentTask {
    /// Stop the unit and remove its file.
    record Unload(String unit, String reason) implements AgentTask {}

    /// Write the unit's file.
    record Load(String unit, String hash) implements AgentTask {}

    /// Have systemd read all files again. It comes once, after all files are written.
    record Reload() implements AgentTask {}

    record Stop(String unit) implements AgentTask {}

    record Start(String unit) implements AgentTask {}
}
