package io.muster.api.v3.auth;

import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredUser;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import java.util.List;

/// Who may use the v3 API while auth is enabled in either API.
sealed interface UserDirectory {
    TokenIssuer tokens();

    /// The user whose password an Authenticate request must match.
    Result<User> withPassword(String name);

    /// The identity of a client that has proven this name.
    Result<Identity> identity(String name);

    /// The users of v3 auth.
    record V3Users(AuthState auth, TokenIssuer tokens) implements UserDirectory {
        private static final V3Error NO_PASSWORD = new V3Error(
                V3Error.Code.UNKNOWN, "auth: authentication failed, password was given for no password user");

        @Override
        public Result<User> withPassword(String name) {
            StoredUser user = auth.user(name);
            if (user == null) {
                return V3Error.AUTH_FAILED.result();
            }
            return user.getPassword().isEmpty()
                    ? NO_PASSWORD.result()
                    : Result.of(new User(name, user.getPassword().toStringUtf8(), List.of()));
        }

        @Override
        public Result<Identity> identity(String name) {
            return Result.of(Identity.newBuilder()
                    .setUser(name)
                    .setAuthRevision(auth.revision())
                    .build());
        }
    }

    /// The root users of v2 auth, while v3 auth is disabled.
    record V2Roots(Access access, TokenIssuer tokens) implements UserDirectory {
        @Override
        public Result<User> withPassword(String name) {
            return access.user(name).map(Result::of).orElseGet(V3Error.AUTH_FAILED::result);
        }

        @Override
        public Result<Identity> identity(String name) {
            return access.user(name)
                    .filter(_ -> access.isRoot(name))
                    .map(user -> Result.of(Identity.newBuilder()
                            .setRoot(true)
                            .setUser(name)
                            .setV2PasswordHash(user.passwordHash())
                            .build()))
                    .orElseGet(V3Error.PERMISSION_DENIED::result);
        }
    }
}
