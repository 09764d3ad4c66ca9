package io.muster.keyspace;

/// The kind of a change, as in the `action` field of an event.
public enum Action {
    GET("get"),
    CREATE("create"),
    SET("set"),
    UPDATE("update"),
    DELETE("delete"),
    COMPARE_AND_SWAP("compareAndSwap"),
    COMPARE_AND_DELETE("compareAndDelete"),
    EXPIRE("expire");

    private final String word;

    Action(String word) {
        this.word = word;
    }

    /// The name in the protocol.
    public String word() {
        return word;
    }
}
