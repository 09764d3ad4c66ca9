package io.muster.http.page;

import com.samskivert.mustache.Template;

/// What an open page shows from now on.
///
/// @param title the page's title
/// @param announcement the text that a screen reader announces after a change
/// @param template renders the changing part from the model
public record PageUpdate(String title, String announcement, Template template, Object model) {}
