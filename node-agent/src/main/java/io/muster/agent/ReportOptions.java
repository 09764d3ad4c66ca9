package io.muster.agent;

import picocli.CommandLine.Option;

/// Options for the boot report on the discovery page.
final class ReportOptions {
    @Option(
            names = "--whole-report",
            description = "publish every boot step, including user, file and unit names, instead of only the"
                    + " result; anyone with the token can read them")
    private boolean whole;

    boolean withSteps() {
        return whole;
    }
}
