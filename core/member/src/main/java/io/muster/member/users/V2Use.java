package io.muster.member.users;

import io.muster.keyspace.Key;
import io.muster.keyspace.LockKeys;
import io.muster.keyspace.store.Survey;

/// What the v2 keyspace shows of its clients.
public final class V2Use {
    private static final Key OWN_KEYS = Key.of("/_etcd");

    private V2Use() {}

    /// Whether the keyspace has keys other than those that every cluster has.
    public static boolean hasKeys(Survey survey) {
        return survey.find(Key.ROOT).orElseThrow().size()
                > (survey.find(OWN_KEYS).isPresent() ? 1 : 0);
    }

    /// Whether it has such keys, or has had any. The [companions][LockKeys] of v3 locks do not count, nor do the
    /// directories that they leave behind. The locks of v2 clients count through the history.
    public static boolean hasHadKeys(Survey survey) {
        return hasKeys(survey.without(LockKeys.DIRECTORIES)) || survey.hasChanges() || survey.hasLockEntries();
    }
}
