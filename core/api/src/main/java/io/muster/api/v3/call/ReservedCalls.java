package io.muster.api.v3.call;

import io.muster.member.MemberStores;
import io.muster.mvcc.api.V3Error;
import org.jspecify.annotations.Nullable;

/// Guards the v3 calls that lead to reserved v2 keys while authentication is disabled. A snapshot contains them, and
/// whoever changes users or roles can become the root that may take one.
public final class ReservedCalls {
    private static final V3Error NEEDS_ROOT = new V3Error(
            V3Error.Code.PERMISSION_DENIED,
            V3Error.PERMISSION_DENIED.text() + ": this call could open the reserved v2 keys to an application"
                    + " certificate; use the certificate of root or --cluster-secret-file");

    private ReservedCalls() {}

    /// The error for such a call, which has been admitted as root's; null if it may proceed.
    public static @Nullable V3Error refusal(V3Call call, MemberStores member) {
        boolean unchecked = call.identity().getUser().isEmpty();
        return unchecked
                        && call.client().caller().isApplication()
                        && !member.reserved().isEmpty()
                ? NEEDS_ROOT
                : null;
    }
}
