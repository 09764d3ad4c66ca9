package io.muster.consensus;

/// Identifies a checkpoint: the files of the state that a [local snapshot][Replica#localSnapshot] refers to.
///
/// @param appliedIndex the last entry that changed this state
/// @param id a random number, because two checkpoints of the same state have different files
/// @param length in bytes
public record CheckpointInfo(long appliedIndex, long id, long length) {}
