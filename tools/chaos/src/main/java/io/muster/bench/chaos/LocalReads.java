package io.muster.bench.chaos;

import io.muster.bench.chaos.MemberClient.Reply;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/// A client of one member that reads without a quorum, and sometimes writes.
///
/// @param starts the number of the member's starts
record LocalReads(MemberClient member, IntSupplier starts, Random random, Pace pace, Evidence evidence)
        implements Workload {
    private static final int PAUSE_MILLIS = 30;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        LocalView view = new LocalView(ChaosMember.name(member.member()), evidence.violations());
        String own = Load.FOLDER + "/own" + member.member();
        for (long n = 0; !ending.getAsBoolean(); n++) {
            int process = starts.getAsInt();
            int dice = random.nextInt(6);
            String key = dice < 2 ? own : SharedKeys.key(random.nextInt(SharedKeys.COUNT));
            Reply reply = dice == 0 ? member.put(own, "", "value=o" + n) : member.get(key, "");
            if (reply instanceof Reply.Answer answer && starts.getAsInt() == process) {
                view.saw(process, key, answer);
            }
            pace.pause(random.nextInt(PAUSE_MILLIS));
        }
    }
}
