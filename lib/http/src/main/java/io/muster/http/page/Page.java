package io.muster.http.page;

import com.samskivert.mustache.Template;

/// A page before it is rendered.
public record Page(int status, Template template, Object model) {}
