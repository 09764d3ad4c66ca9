package io.muster.mvcc.api;

/// Why a v3 request was rejected. The constants have etcd's codes and texts, which clients compare.
public record V3Error(Code code, String text) {
    public static final V3Error CANCELLED = new V3Error(Code.CANCELLED, "context canceled");

    public static final V3Error KEY_NOT_PROVIDED = etcd(Code.INVALID_ARGUMENT, "key is not provided");
    public static final V3Error KEY_NOT_FOUND = etcd(Code.INVALID_ARGUMENT, "key not found");
    public static final V3Error VALUE_PROVIDED = etcd(Code.INVALID_ARGUMENT, "value is provided");
    public static final V3Error LEASE_PROVIDED = etcd(Code.INVALID_ARGUMENT, "lease is provided");
    public static final V3Error TOO_MANY_OPS = etcd(Code.INVALID_ARGUMENT, "too many operations in txn request");
    public static final V3Error DUPLICATE_KEY = etcd(Code.INVALID_ARGUMENT, "duplicate key given in txn request");
    public static final V3Error INVALID_SORT_OPTION = etcd(Code.INVALID_ARGUMENT, "invalid sort option");
    public static final V3Error REQUEST_TOO_LARGE = etcd(Code.INVALID_ARGUMENT, "request is too large");
    public static final V3Error USER_EMPTY = etcd(Code.INVALID_ARGUMENT, "user name is empty");
    public static final V3Error ROLE_EMPTY = etcd(Code.INVALID_ARGUMENT, "role name is empty");
    public static final V3Error AUTH_FAILED =
            etcd(Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password");
    public static final V3Error PERMISSION_NOT_GIVEN = etcd(Code.INVALID_ARGUMENT, "permission not given");
    public static final V3Error INVALID_AUTH_MANAGEMENT = etcd(Code.INVALID_ARGUMENT, "invalid auth management");
    public static final V3Error AUTH_OLD_REVISION = etcd(Code.INVALID_ARGUMENT, "revision of auth store is old");
    public static final V3Error MEMBER_BAD_URLS = etcd(Code.INVALID_ARGUMENT, "given member URLs are invalid");

    public static final V3Error LEASE_NOT_FOUND = etcd(Code.NOT_FOUND, "requested lease not found");
    public static final V3Error MEMBER_NOT_FOUND = etcd(Code.NOT_FOUND, "member not found");

    public static final V3Error PERMISSION_DENIED = etcd(Code.PERMISSION_DENIED, "permission denied");

    public static final V3Error NO_SPACE = etcd(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
    public static final V3Error TOO_MANY_REQUESTS = etcd(Code.RESOURCE_EXHAUSTED, "too many requests");

    public static final V3Error LEASE_EXISTS = etcd(Code.FAILED_PRECONDITION, "lease already exists");
    public static final V3Error MEMBER_EXISTS = etcd(Code.FAILED_PRECONDITION, "member ID already exist");
    public static final V3Error PEER_URL_EXISTS = etcd(Code.FAILED_PRECONDITION, "Peer URLs already exists");
    public static final V3Error NOT_ENOUGH_STARTED =
            etcd(Code.FAILED_PRECONDITION, "re-configuration failed due to not enough started members");
    public static final V3Error MEMBER_NOT_LEARNER =
            etcd(Code.FAILED_PRECONDITION, "can only promote a learner member");
    public static final V3Error LEARNER_NOT_READY =
            etcd(Code.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader");
    public static final V3Error TOO_MANY_LEARNERS =
            etcd(Code.FAILED_PRECONDITION, "too many learner members in cluster");
    public static final V3Error ROOT_USER_MISSING = etcd(Code.FAILED_PRECONDITION, "root user does not exist");
    public static final V3Error ROOT_ROLE_MISSING = etcd(Code.FAILED_PRECONDITION, "root user does not have root role");
    public static final V3Error USER_EXISTS = etcd(Code.FAILED_PRECONDITION, "user name already exists");
    public static final V3Error USER_NOT_FOUND = etcd(Code.FAILED_PRECONDITION, "user name not found");
    public static final V3Error ROLE_EXISTS = etcd(Code.FAILED_PRECONDITION, "role name already exists");
    public static final V3Error ROLE_NOT_FOUND = etcd(Code.FAILED_PRECONDITION, "role name not found");
    public static final V3Error ROLE_NOT_GRANTED = etcd(Code.FAILED_PRECONDITION, "role is not granted to the user");
    public static final V3Error PERMISSION_NOT_GRANTED =
            etcd(Code.FAILED_PRECONDITION, "permission is not granted to the role");
    public static final V3Error AUTH_NOT_ENABLED = etcd(Code.FAILED_PRECONDITION, "authentication is not enabled");
    public static final V3Error NOT_LEADER = etcd(Code.FAILED_PRECONDITION, "not leader");
    public static final V3Error BAD_LEADER_TRANSFEREE = etcd(Code.FAILED_PRECONDITION, "bad leader transferee");

    public static final V3Error COMPACTED = etcd(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted");
    public static final V3Error FUTURE_REVISION =
            etcd(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision");
    public static final V3Error LEASE_TTL_TOO_LARGE = etcd(Code.OUT_OF_RANGE, "too large lease TTL");

    public static final V3Error NO_LEADER = etcd(Code.UNAVAILABLE, "no leader");
    public static final V3Error LEADER_CHANGED = etcd(Code.UNAVAILABLE, "leader changed");
    public static final V3Error NOT_CAPABLE = etcd(Code.UNAVAILABLE, "not capable");
    public static final V3Error STOPPED = etcd(Code.UNAVAILABLE, "server stopped");
    public static final V3Error TIMEOUT = etcd(Code.UNAVAILABLE, "request timed out");
    public static final V3Error TIMEOUT_LEADER_FAILED =
            etcd(Code.UNAVAILABLE, "request timed out, possibly due to previous leader failure");
    public static final V3Error UNHEALTHY = etcd(Code.UNAVAILABLE, "unhealthy cluster");
    public static final V3Error NOT_FOR_LEARNER = etcd(Code.UNAVAILABLE, "rpc not supported for learner");

    public static final V3Error CORRUPT = etcd(Code.DATA_LOSS, "corrupt cluster");

    public static final V3Error INVALID_TOKEN = etcd(Code.UNAUTHENTICATED, "invalid auth token");

    /// gRPC's status codes.
    public enum Code {
        CANCELLED(1),
        UNKNOWN(2),
        INVALID_ARGUMENT(3),
        NOT_FOUND(5),
        PERMISSION_DENIED(7),
        RESOURCE_EXHAUSTED(8),
        FAILED_PRECONDITION(9),
        OUT_OF_RANGE(11),
        UNIMPLEMENTED(12),
        INTERNAL(13),
        UNAVAILABLE(14),
        DATA_LOSS(15),
        UNAUTHENTICATED(16);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    /// This error as the result of a request.
    public <T> Result<T> result() {
        return new Result.Failed<>(this);
    }

    private static V3Error etcd(Code code, String text) {
        return new V3Error(code, "etcdserver: " + text);
    }
}
