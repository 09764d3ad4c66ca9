/// gRPC on a port that Jetty serves: the same address, connections and limits as HTTP/1.1.
///
/// Jetty accepts, decrypts and counts a connection (`GrpcPort`). Netty sees it as one of its own (`EndPointChannel`),
/// and speaks HTTP/2 on it (`Http2Codec`). gRPC adds headers (`CallHeaders`), a prefix per message (`ArrivedFrames`)
/// and rules for pings (`PingRules`). Other modules see messages, futures and refusals (`Services`), but not Netty.
///
/// "The connection's thread" is whichever thread runs its `SharedLoop` at that moment.
///
/// Streams that are not gRPC calls go back to the port's routes (`RequestStreams`).
///
/// Every method gets the rules of `common.admission`. `ConnectionGuard` and `StreamGuard` apply the client timeout
/// and count frames against the budgets; `SingleCall` and `StreamCall` count parsed requests and unsent responses.
/// `ClientPolicy` separates a public service with short calls from a member, whose streams may be idle or slow.
@NullMarked
package io.muster.grpc;

import org.jspecify.annotations.NullMarked;
