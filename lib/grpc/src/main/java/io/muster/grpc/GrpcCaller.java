package io.muster.grpc;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.ConnectionShares;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.eclipse.jetty.io.Connection;
import org.jspecify.annotations.Nullable;

/// The client behind a call.
///
/// @param connection the connection of the call, which others may share
/// @param shares what the connection holds of the server's budgets
/// @param header reads a header of the call by its name in lower case; null when there is none
/// @param responseMemory holds the call's responses until they are sent; a handler may fill it while it builds one
/// @param ended completes when an admitted call is over: sent, cancelled, disconnected or past its deadline
public record GrpcCaller(
        Connection connection,
        ConnectionShares shares,
        Function<String, @Nullable String> header,
        Allowance responseMemory,
        CompletionStage<Void> ended) {}
