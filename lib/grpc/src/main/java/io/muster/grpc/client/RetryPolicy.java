package io.muster.grpc.client;

import io.muster.grpc.client.V3Channel.Reply.Status;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.AuthenticateRequest;
import java.time.Duration;

/// The timeouts, retries and errors of one call of an [EtcdClient]. A member is a position in the list of endpoints.
///
/// @param <X> the exception that ends the call
public interface RetryPolicy<X extends Exception> {
    /// Sends the login as a call of its own, and returns the token; empty if authentication is disabled.
    String logIn(AuthenticateRequest login) throws X, InterruptedException;

    /// Begins an attempt, and returns the first member to connect to.
    int begin(int preferred);

    Duration connectTimeout();

    /// Returns if the next member should be tried. Nothing was sent to this one.
    void unreachable(int member, Unreachable cause) throws X, InterruptedException;

    /// The settings for sending the request to this member, which is connected.
    V3Channel.Options sending(int member, String token);

    /// Whether to repeat the request with a new token. This happens at most once.
    ///
    /// @param cached whether the token is from an earlier call
    boolean renewsToken(Status status, boolean cached);

    /// Returns if another attempt should follow. The member may have applied the request.
    void failed(int member, Status status) throws X, InterruptedException;
}
