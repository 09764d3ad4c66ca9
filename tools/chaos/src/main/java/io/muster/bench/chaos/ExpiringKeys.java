package io.muster.bench.chaos;

import io.muster.bench.chaos.MemberClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// The workload of expiring keys and directories, through all members in turn. It keeps some of them alive by
/// refreshing them.
///
/// @param eternal whether the planted bug omits their time to live
record ExpiringKeys(List<MemberClient> members, Random random, boolean eternal, Pace pace, Evidence evidence)
        implements Workload {
    static final String FOLDER = Load.FOLDER + "/ttl";

    /// The time to live of most keys.
    static final Duration SHORT_MAX = Duration.ofSeconds(4);

    private static final int KEYS = 12;
    private static final int LONG_SECONDS = 1_000;
    private static final int PAUSE_MILLIS = 60;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        for (int n = 0; !ending.getAsBoolean(); n++) {
            MemberClient member = members.get(random.nextInt(members.size()));
            int seconds = random.nextInt(20) == 0 ? LONG_SECONDS : random.nextInt(1, 1 + (int) SHORT_MAX.toSeconds());
            String key = FOLDER + "/k" + random.nextInt(KEYS);
            int dice = random.nextInt(100);
            if (dice < 60) {
                ask(member, key, "", "value=t" + n, seconds);
            } else if (dice < 80) {
                refresh(member, key, seconds);
            } else {
                String directory = FOLDER + "/d" + n;
                ask(member, directory, "?dir=true", "", seconds);
                ask(member, directory + "/child", "", "value=t" + n, seconds);
            }
            pace.pause(random.nextInt(PAUSE_MILLIS));
        }
    }

    // A refresh takes an index, but causes no event.
    private void refresh(MemberClient member, String key, int seconds) throws InterruptedException {
        switch (ask(member, key, "?prevExist=true&refresh=true", "", seconds)) {
            case Reply.Answer answer when answer.isDone() -> evidence.watches().expectSilentAt(answer.modifiedIndex());
            case Reply.Lost _ -> evidence.watches().expectSilent(1);
            case Reply.Answer _, Reply.Unsent _ -> {}
        }
    }

    private Reply ask(MemberClient member, String key, String query, String form, int seconds)
            throws InterruptedException {
        String fault = evidence.counts().active();
        long invoked = System.nanoTime();
        String ttl = eternal && !query.contains("refresh") ? "" : "&ttl=" + seconds;
        Reply reply = member.put(key, query, form + ttl);
        long returned = System.nanoTime();
        if (reply instanceof Reply.Answer answer) {
            evidence.counts().acknowledge(fault);
            if (answer.isDone()) {
                evidence.lifetimes()
                        .granted(
                                new Lease(key, answer.modifiedIndex(), Duration.ofSeconds(seconds), invoked, returned));
            }
        }
        return reply;
    }
}
