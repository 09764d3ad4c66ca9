package io.muster.bench.fuzz;

/// An operation with the answers of both servers.
record Exchange(Step.Request request, Both<Answer> answers) {}
