/// The proxy: a server in front of a cluster that is not a member. It forwards requests to members and
/// returns their responses.
///
/// It keeps the members' addresses in a file and refreshes them at intervals. Its own responses are error
/// messages; all others come from members. Source: `proxy.md` of etcd 2.3.
///
/// HTTP requests share the connections of the `Forwarder`. A gRPC client (`GrpcForwarder`) and a WebSocket
/// (`WebSocketForwarder`) each get a connection of their own from the `MemberDialer`.
@NullMarked
package io.muster.keyspace.server.proxy;

import org.jspecify.annotations.NullMarked;
