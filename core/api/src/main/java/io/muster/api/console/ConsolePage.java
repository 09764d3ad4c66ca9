package io.muster.api.console;

import io.muster.http.page.Assets;
import org.jspecify.annotations.Nullable;

/// A page: the frame, and one of its parts.
///
/// @param v3 whether the member has pages for v3 keys
/// @param announcement the text that a screen reader announces after a change
/// @param here where to come back to after the log-in
record ConsolePage(
        int status,
        Assets assets,
        boolean v3,
        String title,
        String announcement,
        String here,
        Visitor visitor,
        @Nullable ClusterPart cluster,
        @Nullable DirectoryPart directory,
        @Nullable KeyPart key,
        @Nullable RefusedPart refused,
        @Nullable LogInPart entry) {
    /// The page of the log-in.
    ///
    /// @param error why it failed; empty at first
    record LogInPart(String name, String error) {}

    Banner banner() {
        String user = visitor.isGuarded() && !visitor.name().isEmpty() ? visitor.name() : visitor.loggedIn();
        String logIn = visitor.isGuarded() && visitor.name().isEmpty()
                ? Console.LOG_IN + "?back=" + PageFields.encode(here)
                : "";
        return new Banner(true, v3, section(), user, logIn);
    }

    private Banner.Section section() {
        if (cluster != null) {
            return Banner.Section.MEMBERS;
        }
        return directory != null || key != null ? Banner.Section.V2_KEYS : Banner.Section.NONE;
    }
}
