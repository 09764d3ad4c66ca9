package io.muster.api.v2;

import io.muster.member.MemberStores;
import java.util.List;

/// The alarms of the v3 store. A class of its own, so that a member without v3 data loads no v3 class.
final class ActiveAlarms {
    private ActiveAlarms() {}

    /// Their names, such as `NOSPACE`.
    static List<String> of(MemberStores member) {
        return member.v3().state().alarms().stream()
                .map(alarm -> alarm.getAlarm().name())
                .toList();
    }
}
