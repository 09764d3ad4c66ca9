package io.muster.agent;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/// Finds the values of the address placeholders.
interface AddressResolver {
    /// The addresses, and what the boot report says about them.
    ///
    /// @param steps record what was detected, so that the next boot can tell it from an administrator's setting
    /// @param warnings about `$private_ipv4`, each with its remedy
    /// @param failure why `coreos.private-network` selects no address
    record Resolved(Addresses addresses, List<Step> steps, List<String> warnings, Optional<String> failure) {}

    /// Resolves the addresses, and logs where they come from.
    ///
    /// @param early is started if the chosen network has no address yet
    Resolved resolve(AddressInputs inputs, EarlyNetwork early, PrintWriter err)
            throws IOException, InterruptedException;
}
