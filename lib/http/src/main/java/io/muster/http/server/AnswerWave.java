package io.muster.http.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A time in which one thread answers many clients. Their next requests are read when it is over: to look for each at
/// once would hold up the clients that are not answered yet.
public final class AnswerWave {
    private static final ScopedValue<AnswerWave> PRESENT = ScopedValue.newInstance();

    private final Map<NewConnectionQueue, List<Runnable>> after = new HashMap<>();

    private AnswerWave() {}

    /// Runs a task that answers clients.
    public static void during(Runnable answers) {
        AnswerWave wave = new AnswerWave();
        try {
            ScopedValue.where(PRESENT, wave).run(answers);
        } finally {
            wave.after.forEach(NewConnectionQueue::addFromElsewhere);
        }
    }

    /// Keeps the task that reads the next request, if this thread is in a wave.
    static boolean keeps(Runnable task, NewConnectionQueue queue) {
        if (!PRESENT.isBound()) {
            return false;
        }
        PRESENT.get().after.computeIfAbsent(queue, _ -> new ArrayList<>()).add(task);
        return true;
    }
}
