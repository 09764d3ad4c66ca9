package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.OptionSection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Copies of the drop-ins in /run that hold the options of services. Without them, an enabled member would start with
/// defaults, and without TLS, after a boot that has no usable user-data.
public record SavedOptions(Root root, String workspace) {
    public void save(Plan plan) throws IOException {
        for (OptionSection section : OptionSection.values()) {
            Optional<String> content = dropIn(plan, section);
            if (content.isPresent()) {
                root.writeSecret(copy(section), Bytes.of(content.get()));
            }
        }
    }

    /// Deletes the copies of sections that the user-data no longer has.
    public void forgetAllBut(Plan plan) throws IOException {
        for (OptionSection section : OptionSection.values()) {
            if (dropIn(plan, section).isEmpty()) {
                root.delete(copy(section));
            }
        }
    }

    /// The steps that restore each saved drop-in that is missing from /run.
    public List<Step> restoringSteps() throws IOException {
        List<Step> steps = new ArrayList<>();
        for (OptionSection section : OptionSection.values()) {
            Optional<String> saved = root.read(copy(section));
            if (saved.isPresent() && root.read(section.file()).isEmpty()) {
                steps.add(new Step.PlaceDropIn(
                        section.file(), saved.get(), "the last applied options, from " + copy(section)));
            }
        }
        if (!steps.isEmpty()) {
            steps.add(new Step.ReloadUnits("options were restored"));
        }
        return steps;
    }

    private static Optional<String> dropIn(Plan plan, OptionSection section) {
        return plan.steps().stream()
                .filter(Step.PlaceDropIn.class::isInstance)
                .map(Step.PlaceDropIn.class::cast)
                .filter(dropIn -> dropIn.path().equals(section.file()))
                .map(Step.PlaceDropIn::content)
                .findFirst();
    }

    private String copy(OptionSection section) {
        return "%s/options/%s.conf".formatted(workspace, section.unit());
    }
}
