package io.muster.api.console;

/// A v3 page without its frame.
///
/// @param part the model of the template
record V3View(int status, String template, String title, Object part) {}
