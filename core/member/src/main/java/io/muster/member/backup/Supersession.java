package io.muster.member.backup;

/// The record that a restored history has replaced another one. Members of the old one must not serve again.
public record Supersession(long history, long successor) {}
