package io.muster.keyspace.server.page;

import com.samskivert.mustache.Template;

/// A page before it is rendered.
public record Page(int status, Template template, Object model) {}
