package io.muster.api.v2;

import io.muster.api.Emulation;
import io.muster.common.cluster.Feature;
import io.muster.member.MemberStores;
import io.muster.member.users.UserCopies;
import io.muster.member.users.V2Use;
import java.util.function.Supplier;

/// Decides whether a member serves the v2 API at present. v3 authentication does not protect v2's keys, so it closes
/// a v2 API that has never been used.
public final class V2Switch {

    private final MemberStores member;
    private final Supplier<Emulation> emulation;
    private volatile boolean used;

    /// Not loaded without v3 data.
    private static final class V3Auth {
        static boolean isEnabled(MemberStores member) {
            return member.v3().state().auth().enabled();
        }

        /// Whether v2's users were added for both APIs, and v3 has turned out to be the one in use.
        static boolean ownsUsers(MemberStores member) {
            return member.v3().state().revision() > 1 && UserCopies.of(member).v2HasOnlyCopies();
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

    private boolean isUsed() {
        if (V2Use.hasHadKeys(member.survey())) {
            used = true;
        }
        return used || !(member.access().users().isEmpty() || (member.v3InUse().isDone() && V3Auth.ownsUsers(member)));
    }
}
