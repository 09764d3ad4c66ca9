package io.muster.api.v3.call;

import io.muster.grpc.log.Identity;

/// An admitted call.
///
/// @param identity who makes it; commands carry it, because permissions are checked when they are applied
public record V3Call(V3Client client, Identity identity) {}
