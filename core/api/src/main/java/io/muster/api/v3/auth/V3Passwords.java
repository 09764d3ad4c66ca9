package io.muster.api.v3.auth;

import io.muster.api.Passwords;
import io.muster.keyspace.access.User;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.traffic.Sender;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// [Passwords] with the errors of the v3 API.
///
/// @param refusesLong whether a new password must fit bcrypt, as in etcd 3.6
record V3Passwords(Passwords passwords, BooleanSupplier refusesLong) {
    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}");
    private static final V3Error NOT_A_HASH = new V3Error(
            V3Error.Code.INVALID_ARGUMENT, "etcdserver: hashedPassword is invalid; send a bcrypt hash in base64");
    private static final V3Error TOO_LONG =
            new V3Error(V3Error.Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes");
    private static final V3Error TOO_MANY = new V3Error(
            V3Error.Code.RESOURCE_EXHAUSTED,
            "etcdserver: too many requests: too many passwords were wrong or are being checked; try again in 10 s");

    /// The `hashedPassword` for the log.
    ///
    /// @param hashed counts only without a password
    CompletableFuture<Result<String>> hash(String password, String hashed) {
        if (password.isEmpty() && !hashed.isEmpty()) {
            return CompletableFuture.completedFuture(isHash(hashed) ? Result.of(hashed) : NOT_A_HASH.result());
        }
        if (refusesLong.getAsBoolean() && password.getBytes(StandardCharsets.UTF_8).length > Passwords.LENGTH_MAX) {
            return CompletableFuture.completedFuture(TOO_LONG.result());
        }
        return passwords
                .hash(password)
                .thenApply(
                        hash -> Result.of(Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.US_ASCII))))
                .exceptionally(V3Passwords::refusal);
    }

    /// The user, if this is its password.
    CompletableFuture<Result<User>> verify(User user, String password, Sender sender) {
        return passwords
                .fits(user, password, sender)
                .<Result<User>>thenApply(fits -> fits ? Result.of(user) : V3Error.AUTH_FAILED.result())
                .exceptionally(V3Passwords::refusal);
    }

    private static boolean isHash(String hashed) {
        try {
            return BCRYPT.matcher(new String(Base64.getDecoder().decode(hashed), StandardCharsets.US_ASCII))
                    .matches();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static <T> Result<T> refusal(Throwable fault) {
        if (fault.getCause() instanceof RejectedExecutionException) {
            return TOO_MANY.result();
        }
        throw new CompletionException(fault);
    }
}
