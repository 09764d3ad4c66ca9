package io.muster.keyspace.server.page;

/// What an open page shows from now on.
///
/// @param title the page's title
/// @param announcement the text that a screen reader announces after a change
/// @param html the changing part
public record PageUpdate(String title, String announcement, String html) {}
