package io.muster.member.repair;

/// The reason for which a member stops, or does not start, until it is repaired.
///
/// @param finding the file and what is wrong with it
/// @param usable whether the member can run on its files if no repair is granted
public record RepairNeed(String finding, boolean usable) {}
