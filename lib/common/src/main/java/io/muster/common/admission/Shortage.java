package io.muster.common.admission;

/// Why a request gets no memory.
///
/// @param text for the client; says whether a retry can help
/// @param temporary false if the request can never fit
public record Shortage(String text, boolean temporary) {}
