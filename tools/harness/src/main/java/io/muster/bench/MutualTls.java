package io.muster.bench;

import java.net.http.HttpClient;
import java.util.List;
import java.util.function.IntFunction;

/// The settings of a cluster that requires a certificate on every port.
///
/// @param flags the flags that give the member with a number its certificates
/// @param client a client with a certificate that the members accept
public record MutualTls(IntFunction<List<String>> flags, HttpClient client) {}
