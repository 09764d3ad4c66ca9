package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.chaos.MemberClient.Reply;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A client for operations on keys at one member. It returns what is known of each effect.
///
/// @param staleReads whether reads are local, which is a planted bug that the run must find
record KeyClient(MemberClient member, boolean staleReads) {
    /// The outcome of an operation.
    ///
    /// @param effect empty when it certainly had none and reveals no value
    /// @param refusal the details of a rejected write
    record Outcome(Optional<Effect> effect, Optional<RejectedWrite> refusal) {
        private static final Outcome NOTHING = new Outcome(Optional.empty(), Optional.empty());
    }

    Outcome get(String key) throws InterruptedException {
        return outcome(key, member.get(key, staleReads ? "" : "?quorum=true"), null);
    }

    Outcome set(String key, String value) throws InterruptedException {
        return put(key, "", value);
    }

    /// Sets a key that does not exist.
    Outcome create(String key, String value) throws InterruptedException {
        return put(key, "?prevExist=false", value);
    }

    /// Sets a key that exists.
    Outcome update(String key, String value) throws InterruptedException {
        return put(key, "?prevExist=true", value);
    }

    Outcome swap(String key, String expected, String value) throws InterruptedException {
        return outcome(
                key,
                member.put(key, "?prevValue=" + expected, "value=" + value),
                new Effect.MaybeSwap(expected, value));
    }

    /// Sets a key if its last change has this index. The new value is unique.
    Outcome swap(String key, long index, String expected, String value) throws InterruptedException {
        return outcome(
                key, member.put(key, "?prevIndex=" + index, "value=" + value), new Effect.MaybeSwap(expected, value));
    }

    Outcome delete(String key) throws InterruptedException {
        return outcome(key, member.delete(key, ""), new Effect.MaybeDelete());
    }

    /// Deletes a key if it has this value.
    Outcome delete(String key, String expected) throws InterruptedException {
        return outcome(key, member.delete(key, "?prevValue=" + expected), new Effect.MaybeDelete());
    }

    // A lost write has at most the effect of one without a condition.
    private Outcome put(String key, String query, String value) throws InterruptedException {
        return outcome(key, member.put(key, query, "value=" + value), new Effect.MaybeSet(value));
    }

    private static Outcome outcome(String key, Reply reply, @Nullable Effect lost) {
        return switch (reply) {
            case Reply.Unsent _ -> Outcome.NOTHING;
            case Reply.Lost _ -> new Outcome(Optional.ofNullable(lost), Optional.empty());
            case Reply.Answer answer when answer.isDone() -> new Outcome(Optional.of(done(answer)), Optional.empty());
            case Reply.Answer answer -> refused(key, answer, lost);
        };
    }

    private static Effect done(Reply.Answer answer) {
        String value = answer.node().path("value").textValue();
        String before = answer.body().path("prevNode").path("value").textValue();
        return switch (answer.body().path("action").asText()) {
            case "get" -> new Effect.Known(value, value, 0);
            case "delete", "compareAndDelete" -> new Effect.Known(before, null, answer.modifiedIndex());
            default -> new Effect.Known(before, value, answer.modifiedIndex());
        };
    }

    private static Outcome refused(String key, Reply.Answer answer, @Nullable Effect lost) {
        JsonNode body = answer.body();
        Optional<RejectedWrite> refusal = lost == null
                ? Optional.empty()
                : Optional.of(new RejectedWrite(key, answer.index(), answer.errorCode(), found(body)));
        return switch (answer.errorCode()) {
            case RejectedWrite.KEY_NOT_FOUND -> new Outcome(Optional.of(new Effect.Known(null, null, 0)), refusal);
            case RejectedWrite.COMPARE_FAILED -> {
                String found = found(body);
                // A comparison of indices does not reveal the value.
                boolean isIndex = found.matches("\\d+");
                yield new Outcome(isIndex ? Optional.empty() : Optional.of(new Effect.Known(found, found, 0)), refusal);
            }
            case RejectedWrite.NODE_EXISTS -> new Outcome(Optional.empty(), refusal);
            default -> new Outcome(Optional.ofNullable(lost), Optional.empty());
        };
    }

    // The cause of a failed comparison reads "[expected != found]".
    private static String found(JsonNode refusal) {
        String cause = refusal.path("cause").asText();
        int at = cause.indexOf(" != ");
        return at < 0 ? "" : cause.substring(at + " != ".length(), cause.length() - 1);
    }
}
