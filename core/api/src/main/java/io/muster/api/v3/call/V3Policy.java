package io.muster.api.v3.call;

import java.util.Optional;
import java.util.function.Supplier;

/// What access control needs to know about the rest of the member.
///
/// @param servesV2 whether the member's clients can reach the v2 keys
/// @param refusal why serving v3 would open what was closed before an upgrade; asked for each call
/// @param origin describes the etcd that the data comes from, whose TLS rules a snapshot keeps; may be empty
public record V3Policy(boolean servesV2, Supplier<Optional<String>> refusal, String origin) {
    /// The policy of a new member without flags.
    public static final V3Policy DEFAULT = new V3Policy(true, Optional::empty, "");
}
