package io.muster.discovery.registry;

import io.muster.discovery.registry.TokenRecord.Claim;
import io.muster.keyspace.Action;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Node;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.token.PublicationRules;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenState;
import io.muster.member.token.TokenValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/// The rules for clients' changes below a token. They reject every change that would make a waiting or later
/// node give up. They only compute.
///
/// Changes that the store rejects anyway are passed on, so that the client gets the store's own error. Nodes of
/// etcd 2.x and 3.x take every event they see while they wait for a new member.
///
/// @param valueBytes the longest accepted value; 0 for no limit
record TokenRules(TokenContents contents, Instant now, int valueBytes) {
    /// The time after which a claim without a registration counts as failed.
    static final Duration CLAIM_LIMIT = Duration.ofSeconds(30);

    /// The number of surplus registrations that are stored for people to look at. Later ones get only an answer.
    static final int SURPLUS_MAX = 100;

    /// Longer than any id or host name. Each name is stored in several places.
    static final int NAME_CHARS_MAX = 255;

    private static final String SIZE = "_config/size";
    private static final String STATE = "_state";
    private static final String NO_TTL =
            "an expiring registration would end the wait of all other nodes; register without ttl";

    Decision decide(TokenChange change) {
        String place = relativePath(change);
        if (place.equals(SIZE)) {
            return decideSize(change);
        }
        if (!contents.isThere()) {
            return change instanceof TokenChange.Removal
                    ? new Decision.Forward()
                    : reject(
                            ErrorCode.KEY_NOT_FOUND,
                            contents.token().directory().path());
        }
        if (place.isEmpty() || place.equals("_config")) {
            return decideDirectory(change);
        }
        if (place.equals(STATE)) {
            return decideState(change);
        }
        if (place.equals(PublishedCluster.NAME)) {
            return decideSigned(change, contents.keys().publication(), PublicationRules::publish);
        }
        if (place.equals(TokenKey.MOVED.name())) {
            return decideSigned(change, contents.keys().moved(), PublicationRules::announce);
        }
        if (place.equals(TokenKey.HEARTBEAT.name())) {
            return decideSigned(change, contents.keys().heartbeat(), PublicationRules::heartbeat);
        }
        if (place.startsWith("_")) {
            return reject(ErrorCode.INVALID_FIELD, "names that begin with an underscore are reserved");
        }
        if (place.indexOf('/') >= 0 || change instanceof TokenChange.InOrder) {
            return reject(ErrorCode.INVALID_FIELD, "members register directly below their token, under their id");
        }
        return decideMember(change, place);
    }

    private String relativePath(TokenChange change) {
        String path = change.key().path();
        String directory = contents.token().directory().path();
        return path.length() == directory.length() ? "" : path.substring(directory.length() + 1);
    }

    private Decision decideSigned(
            TokenChange change, TokenValue before, BiFunction<PublicationRules, String, Optional<TokenFailure>> rule) {
        if (!(change instanceof TokenChange.Write write) || write.dir() || write.ttl() != null) {
            return reject(ErrorCode.UNAUTHORIZED, "only the service's administrator can remove a cluster's addresses");
        }
        Optional<TokenFailure> rejection = rule.apply(new PublicationRules(contents.keys()), write.value());
        if (rejection.isPresent()) {
            return new Decision.Reject(contents.failure(rejection.get()));
        }
        boolean holds = before.exists()
                ? write.action() != Action.CREATE && write.isMetBy(before.index(), before.text())
                : write.action() == Action.CREATE || write.action() == Action.SET;
        return holds
                ? new Decision.Publish(before, write.value())
                : reject(ErrorCode.COMPARE_FAILED, "another publication came first");
    }

    private Decision decideDirectory(TokenChange change) {
        return switch (change) {
            case TokenChange.Removal _ -> rejectRemoval("a token");
            case TokenChange.InOrder _ -> reject(ErrorCode.INVALID_FIELD, "members register under their id, with PUT");
            case TokenChange.Write write ->
                write.action() == Action.UPDATE
                        ? reject(ErrorCode.INVALID_FIELD, "clients cannot change the lifetime of a token")
                        : new Decision.Forward();
        };
    }

    private Decision decideSize(TokenChange change) {
        return switch (change) {
            case TokenChange.Removal _ -> contents.size().isEmpty() ? new Decision.Forward() : rejectRemoval("a size");
            case TokenChange.InOrder _ -> reject(ErrorCode.INVALID_FIELD, "a size is no directory");
            case TokenChange.Write write ->
                contents.size().isPresent()
                        ? decideExisting(write, contents.size().get())
                        : decideNewToken(write);
        };
    }

    private Decision decideNewToken(TokenChange.Write write) {
        if (write.action() == Action.UPDATE || write.action() == Action.COMPARE_AND_SWAP) {
            return new Decision.Forward();
        }
        if (write.dir() || write.ttl() != null || write.value().isEmpty()) {
            return reject(ErrorCode.INVALID_FIELD, "a size is a number without a time to live");
        }
        try {
            ClusterSize size = ClusterSize.parse(write.value(), false);
            return contents.token().name().length() > NAME_CHARS_MAX
                    ? rejectLongName()
                    : new Decision.CreateToken(size);
        } catch (ClusterSize.Refused e) {
            return reject(ErrorCode.INVALID_FIELD, e.line());
        }
    }

    private Decision decideState(TokenChange change) {
        return switch (change) {
            case TokenChange.Removal _ ->
                contents.state().isEmpty() ? new Decision.Forward() : rejectRemoval("a state");
            case TokenChange.InOrder _ -> reject(ErrorCode.INVALID_FIELD, "a state is no directory");
            case TokenChange.Write write -> {
                if (contents.state().isPresent()) {
                    yield decideExisting(write, contents.state().get());
                }
                if (write.dir() || write.ttl() != null) {
                    yield reject(ErrorCode.INVALID_FIELD, "a state is a word without a time to live");
                }
                if (write.value().length() > NAME_CHARS_MAX) {
                    yield rejectLongName();
                }
                yield others("").values().stream().anyMatch(TokenRules::isNamed)
                        ? reject(ErrorCode.INVALID_FIELD, "nodes of etcd 2 or later use this token already")
                        : new Decision.Forward();
            }
        };
    }

    private Decision decideMember(TokenChange change, String id) {
        Optional<Node> there = contents.registrant(change.key());
        return switch (change) {
            case TokenChange.Removal _ -> there.isEmpty() ? new Decision.Forward() : rejectRemoval("a registration");
            case TokenChange.InOrder _ -> throw new IllegalArgumentException("no member registers so: " + change);
            case TokenChange.Write write ->
                there.isPresent() ? decideExisting(write, there.get()) : decideNew(write, id);
        };
    }

    /// Decides about a write to a node that exists.
    private Decision decideExisting(TokenChange.Write write, Node there) {
        if (write.action() == Action.CREATE || there.dir() || !write.isMetBy(there)) {
            return new Decision.Forward();
        }
        String value = String.valueOf(there.value());
        if (write.dir() || !write.value().equals(value)) {
            return reject(ErrorCode.KEY_EXISTS, there.key() + " is '" + value + "' and cannot change");
        }
        if (isAddressOnly(value)) {
            // This is the heartbeat of a node of etcd 0.4. Such nodes do not wait.
            return new Decision.Forward();
        }
        return write.ttl() == null
                ? new Decision.Unchanged(new Event(write.action(), there, there, contents.index()))
                : reject(ErrorCode.INVALID_FIELD, NO_TTL);
    }

    private Decision decideNew(TokenChange.Write write, String id) {
        if (write.action() == Action.UPDATE || write.action() == Action.COMPARE_AND_SWAP) {
            return new Decision.Forward();
        }
        if (write.dir()) {
            return reject(ErrorCode.INVALID_FIELD, "a registration is a value, not a directory");
        }
        if (contents.keys().size().text().equals(TokenState.CLOSED)) {
            return reject(ErrorCode.RAFT_INTERNAL, "the token's cluster is recreating it");
        }
        if (id.length() > NAME_CHARS_MAX) {
            return rejectLongName();
        }
        if (isTooLong(write.value())) {
            return rejectLongValue();
        }
        Map<String, String> others = others(id);
        if (contents.hasAllFounders() && others.size() >= contents.members() + SURPLUS_MAX) {
            return new Decision.TooLate(write.value());
        }
        try {
            Optional<String> conflict =
                    switch (Registration.parse(write.value())) {
                        case Registration.AddressOnly _ ->
                            others.values().stream()
                                    .filter(TokenRules::isNamed)
                                    .findFirst()
                                    .map(other -> "nodes of etcd 0.4 cannot join with later ones, such as " + other);
                        case Registration.Named _ when write.ttl() != null -> Optional.of(NO_TTL);
                        case Registration.Named named -> conflict(named, others);
                    };
            return conflict.<Decision>map(reason -> reject(ErrorCode.INVALID_FIELD, reason))
                    .orElseGet(() -> new Decision.Register(id, write.value()));
        } catch (Registration.Invalid unfit) {
            return reject(ErrorCode.INVALID_FIELD, unfit.reason());
        }
    }

    private static Optional<String> conflict(Registration.Named named, Map<String, String> others) {
        for (Map.Entry<String, String> other : others.entrySet()) {
            Registration registered;
            try {
                registered = Registration.parse(other.getValue());
            } catch (Registration.Invalid e) {
                continue;
            }
            switch (registered) {
                case Registration.AddressOnly bare -> {
                    return Optional.of("later nodes cannot join with those of etcd 0.4, such as " + bare.peerUrl());
                }
                case Registration.Named taken -> {
                    if (taken.name().equals(named.name())) {
                        return Optional.of("the name " + named.name() + " is taken by member " + other.getKey() + " ("
                                + other.getValue() + "); give this node a name of its own");
                    }
                    Optional<String> shared = named.peerUrls().stream()
                            .filter(taken.peerUrls()::contains)
                            .findFirst();
                    if (shared.isPresent()) {
                        return Optional.of("the peer URL " + shared.get() + " is taken by member " + other.getKey()
                                + " (" + other.getValue() + "); every node must spell the discovery URL alike");
                    }
                }
            }
        }
        return Optional.empty();
    }

    /// The other nodes' registered values and fresh claims, by id.
    private Map<String, String> others(String id) {
        Map<String, String> others = new LinkedHashMap<>();
        contents.tokenRecord().ifPresent(tokenRecord -> tokenRecord.claims().forEach((claimant, claim) -> {
            if (claim.value() != null && isFresh(claim)) {
                others.put(claimant, claim.value());
            }
        }));
        contents.registrants().forEach(node -> others.put(node.key().name(), String.valueOf(node.value())));
        others.remove(id);
        return others;
    }

    private boolean isFresh(Claim claim) {
        return claim.at().plus(CLAIM_LIMIT).isAfter(now);
    }

    boolean isTooLong(String value) {
        return valueBytes > 0 && value.getBytes(StandardCharsets.UTF_8).length > valueBytes;
    }

    Decision.Reject rejectLongValue() {
        return reject(ErrorCode.INVALID_FIELD, "the value is longer than --max-value-bytes=" + valueBytes + " allows");
    }

    Decision.Reject rejectLongName() {
        return reject(ErrorCode.INVALID_FIELD, "a name has " + NAME_CHARS_MAX + " characters at most");
    }

    private Decision rejectRemoval(String what) {
        return reject(
                ErrorCode.UNAUTHORIZED,
                what + " can only be removed by the service's administrator, since waiting nodes would fail");
    }

    private Decision.Reject reject(ErrorCode code, String reason) {
        return new Decision.Reject(new Failure(code, reason, contents.index()));
    }

    private static boolean isAddressOnly(String value) {
        try {
            return Registration.parse(value) instanceof Registration.AddressOnly;
        } catch (Registration.Invalid e) {
            return false;
        }
    }

    private static boolean isNamed(String value) {
        try {
            return Registration.parse(value) instanceof Registration.Named;
        } catch (Registration.Invalid e) {
            return false;
        }
    }
}
