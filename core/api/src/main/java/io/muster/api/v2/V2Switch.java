package io.muster.api.v2;

import io.muster.api.Emulation;
import io.muster.common.cluster.Feature;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Survey;
import io.muster.member.MemberStores;
import java.util.function.Supplier;

/// Decides whether a member serves the v2 API at present. v3 authentication does not protect v2's keys, so it closes
/// a v2 API that has never been used.
public final class V2Switch {
    private static final Key OWN_KEYS = Key.of("/_etcd");

    private final MemberStores member;
    private final Supplier<Emulation> emulation;
    private volatile boolean used;

    /// Not loaded without v3 data.
    private static final class V3Auth {
        static boolean isEnabled(MemberStores member) {
            return member.v3().state().auth().enabled();
        }
    }

    public V2Switch(MemberStores member, Supplier<Emulation> emulation) {
        this.member = member;
        this.emulation = emulation;
    }

    /// Whether the API is served. A member that is still receiving the state cannot tell, and holds its requests.
    public boolean isOpen() {
        return switch (emulation.get().v2()) {
            case SERVED -> true;
            case CLOSED -> false;
            case UNTIL_V3_AUTH ->
                used || !member.v3InUse().isDone() || !V3Auth.isEnabled(member) || member.isPartial() || isUsed();
        };
    }

    /// Whether the API is served once this member has applied the entry that enables v3 authentication.
    public boolean outlastsV3Auth() {
        return switch (emulation.get().v2()) {
            case SERVED -> true;
            case CLOSED -> false;
            case UNTIL_V3_AUTH -> isUsed();
        };
    }

    /// Whether an entry that this member has not applied yet may have closed the API.
    boolean mayClose() {
        return emulation.get().v2() == Emulation.V2Api.UNTIL_V3_AUTH
                && !used
                && Feature.V3_API.isIn(member.cluster().version())
                && !isUsed();
    }

    /// Whether the keyspace has keys other than those that every cluster has.
    public static boolean hasKeys(Survey survey) {
        return survey.find(Key.ROOT).orElseThrow().size()
                > (survey.find(OWN_KEYS).isPresent() ? 1 : 0);
    }

    private boolean isUsed() {
        Survey survey = member.survey();
        if (hasKeys(survey) || !member.access().users().isEmpty() || survey.hasChanges()) {
            used = true;
        }
        return used;
    }
}
