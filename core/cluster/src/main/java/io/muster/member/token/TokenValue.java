package io.muster.member.token;

/// The content of a key of a discovery token.
///
/// @param index the index of its last change; 0 when the key does not exist
public record TokenValue(TokenKey key, String text, long index) {
    public static TokenValue absent(TokenKey key) {
        return new TokenValue(key, "", 0);
    }

    public boolean exists() {
        return index != 0;
    }
}
