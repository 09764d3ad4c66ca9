package io.muster.discovery.registry;

import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job that expires tokens at the end of their lifetime, and later removes their records. It also finishes
/// removals that a stopped server left half done.
public final class ExpirySweep {
    private static final Duration RECENT = Duration.ofDays(1);
    private static final Logger LOG = LoggerFactory.getLogger(ExpirySweep.class);

    private final BlockingKeyspace keyspace;
    private final TokenRecordStore records;
    private final Administration administration;
    private final Registry.Settings settings;

    ExpirySweep(BlockingKeyspace keyspace, Registry.Settings settings) {
        this.keyspace = keyspace;
        this.records = new TokenRecordStore(keyspace);
        this.administration = new Administration(keyspace, settings);
        this.settings = settings;
    }

    /// The counts of one sweep.
    ///
    /// @param expired tokens that were taken out of service
    /// @param forgotten expired tokens whose records were removed
    public record Result(int expired, int forgotten) {
        Result plus(Result other) {
            return new Result(expired + other.expired, forgotten + other.forgotten);
        }
    }

    /// Checks every record, one directory at a time, and waits for the keyspace at each.
    ///
    /// @throws RegistryUnavailable when the keyspace does not answer; the next sweep does the rest
    public Result run() throws RegistryUnavailable {
        Result all = new Result(0, 0);
        for (Key shard : Token.recordShards()) {
            for (Node node : new Shards(keyspace).records(shard)) {
                all = all.plus(sweepToken(node));
            }
        }
        return all;
    }

    private Result sweepToken(Node node) throws RegistryUnavailable {
        Token token = new Token(node.key().name());
        TokenRecord tokenRecord = TokenRecordStore.stored(node).tokenRecord();
        Instant now = settings.clock().instant();
        if (tokenRecord.isForgettable(settings.lifetimes(), now)) {
            administration.forget(token);
            return new Result(0, 1);
        }
        if (tokenRecord.isExpired()) {
            if (keyspace.find(token.directory()).isPresent()) {
                keyspace.remove(token.directory());
            }
            return new Result(0, 0);
        }
        return mayBeDue(tokenRecord, now) ? sweepDirectory(token, now) : new Result(0, 0);
    }

    /// Saves reading the token's directory when the record alone shows that nothing is due.
    private boolean mayBeDue(TokenRecord tokenRecord, Instant now) {
        Instant completed = tokenRecord.completed();
        if (completed == null) {
            return settings.lifetimes()
                    .incomplete()
                    .filter(life -> !tokenRecord.created().plus(life).isAfter(now))
                    .isPresent();
        }
        return completed.plus(RECENT).isAfter(now)
                || settings.lifetimes()
                        .complete()
                        .filter(life -> !completed.plus(life).isAfter(now))
                        .isPresent();
    }

    private Result sweepDirectory(Token token, Instant now) throws RegistryUnavailable {
        TokenContents contents = TokenContents.read(token, keyspace);
        if (contents.isOver(settings)) {
            Instant end = contents.end(settings.lifetimes()).orElse(now);
            LOG.info("token expired token={} complete={} end={}", token.brief(), contents.isComplete(), end);
            return new Result(administration.expire(token, end) ? 1 : 0, 0);
        }
        Optional<TokenRecordStore.Versioned> stored = contents.stored();
        if (stored.isPresent()) {
            Instant completed = stored.get().tokenRecord().completed();
            // Its last member never came, or it registered without this service.
            boolean wrong = contents.isComplete() == (completed == null)
                    && (completed == null
                            || completed.plus(TokenRules.CLAIM_LIMIT).isBefore(now));
            if (wrong) {
                TokenRecord right = stored.get()
                        .tokenRecord()
                        .completedAt(
                                contents.isComplete() ? contents.completed().orElse(now) : null);
                // If another server changed the record meanwhile, the next sweep corrects it.
                records.replace(token, stored.get(), right);
            }
        }
        return new Result(0, 0);
    }
}
