package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.OptionSection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Copies of the drop-ins in /run that hold the options of services. Without them, an enabled member would start with
/// defaults, and without TLS, after a boot that has no usable user-data.
public record SavedOptions(Root root, String workspace) {
    private static final String RUNTIME = "/run/systemd/system/";
    private static final List<String> FOLDERS = Stream.concat(
                    JobGraph.MEMBERS.stream(),
                    Stream.of("fleet.service", "locksmithd.service", "muster-backup.service"))
            .map(unit -> unit + ".d/")
            .toList();

    /// Saves the drop-ins of a plan that has been performed.
    public void save(Plan plan) throws IOException {
        for (String name : dropIns(plan)) {
            root.writeSecret(copy(name), Bytes.of(root.read(RUNTIME + name).orElse("")));
        }
    }

    /// Deletes the copies of drop-ins that the user-data no longer has.
    public void forgetAllBut(Plan plan) throws IOException {
        Set<String> kept = dropIns(plan);
        for (String name : saved()) {
            if (!kept.contains(name)) {
                root.delete(copy(name));
            }
        }
    }

    /// The steps that restore each saved drop-in that is missing from /run.
    public List<Step> restoringSteps() throws IOException {
        List<Step> steps = new ArrayList<>();
        for (String name : saved()) {
            if (root.read(RUNTIME + name).isEmpty()) {
                String text = root.read(copy(name)).orElse("");
                String reason = "the last applied options, from " + copy(name);
                steps.add(
                        isPasswords(name)
                                ? new Step.WriteFile(RUNTIME + name, Bytes.of(text), 0600, null, reason)
                                : new Step.PlaceDropIn(RUNTIME + name, text, reason));
            }
        }
        if (!steps.isEmpty()) {
            steps.add(new Step.ReloadUnits("options were restored"));
        }
        return steps;
    }

    private static Set<String> dropIns(Plan plan) {
        return plan.files().keySet().stream()
                .filter(path -> FOLDERS.stream().anyMatch(folder -> path.startsWith(RUNTIME + folder)))
                .filter(path -> path.endsWith(".conf") || isPasswords(path))
                .map(path -> path.substring(RUNTIME.length()))
                .collect(Collectors.toSet());
    }

    private List<String> saved() throws IOException {
        List<String> names = new ArrayList<>();
        for (String folder : FOLDERS) {
            if (root.read(copy(folder + OptionSection.PASSWORDS)).isPresent()) {
                names.add(folder + OptionSection.PASSWORDS);
            }
            root.files(copy(folder)).forEach(file -> names.add(folder + file));
        }
        return names;
    }

    private static boolean isPasswords(String name) {
        return name.endsWith("/" + OptionSection.PASSWORDS);
    }

    // Earlier releases restore every file beside a drop-in's copy with mode 0644.
    private String copy(String name) {
        return workspace + (isPasswords(name) ? "/options/passwords/" : "/options/") + name;
    }
}
