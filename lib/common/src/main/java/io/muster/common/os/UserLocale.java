package io.muster.common.os;

import java.util.List;
import java.util.Map;

/// The locale of the user who has started this process. The launcher saves it, and sets another locale for Java.
public final class UserLocale {
    private UserLocale() {}

    /// Puts the user's locale back into the environment of a child process.
    public static void restore(Map<String, String> environment) {
        for (String name : List.of("LC_ALL", "LOCPATH")) {
            String saved = environment.remove("MUSTER_" + name);
            if (saved != null) {
                environment.remove(name);
                if (!saved.isEmpty()) {
                    environment.put(name, saved);
                }
            }
        }
    }
}
