package io.muster.cloudconfig.plan;

import io.muster.cloudconfig.plan.Step.AuthorizeKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Steps whose effect a later step of the same plan replaces. A plan omits them, so that a second run changes
/// nothing.
///
/// Keys are authorized as often as in coreos-cloudinit, but each time with the last set of keys.
final class RedundantSteps {
    private RedundantSteps() {}

    static List<Step> removeFrom(List<Step> steps) {
        Set<String> settled = new HashSet<>();
        Map<String, AuthorizeKeys> lastKeys = new HashMap<>();
        List<Step> kept = new ArrayList<>();
        for (Step step : steps.reversed()) {
            if (step instanceof AuthorizeKeys keys) {
                AuthorizeKeys last = lastKeys.computeIfAbsent(keys.user() + " " + keys.keyName(), key -> keys);
                kept.add(new AuthorizeKeys(keys.user(), keys.keyName(), last.keys(), keys.reason()));
                continue;
            }
            if (step instanceof Step.AppendFile append && settled.contains(settles(append.file()))) {
                continue;
            }
            @Nullable String settles = settles(step);
            if (settles == null || settled.add(settles)) {
                kept.add(step);
            }
        }
        return List.copyOf(kept.reversed());
    }

    /// The state that a step sets regardless of the state before, or null when it adds to that state.
    private static @Nullable String settles(Step step) {
        return switch (step) {
            case Step.WriteFile file -> "path " + file.path();
            case Step.PlaceUnit unit -> "path " + unit.path();
            case Step.PlaceDropIn dropIn -> "path " + dropIn.path();
            case Step.MaskUnit unit -> "path " + unit.path();
            case Step.SetPassword password -> "password " + password.user();
            case AuthorizeKeys keys -> null;
            case Step.SetHostname hostname -> "hostname";
            case Step.AddUser user -> null;
            case Step.ImportKeys _, Step.GrantSudo _, Step.AppendFile _, Step.SaveSecret _ -> null;
            case Step.UnmaskUnit unit -> null;
            case Step.EnableUnit unit -> null;
            case Step.RestartNetwork network -> null;
            case Step.ReloadUnits reload -> null;
            case Step.CommandUnit command -> null;
            case Step.RunScript script -> null;
        };
    }
}
