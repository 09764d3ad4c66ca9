package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Passwordless sudo for single accounts. The system's rule for the group sudo stays as it is.
record Sudoers(Root root, Accounts accounts) {
    private static final String MAIN_FILE = "/etc/sudoers";
    private static final String FOLDER = "/etc/sudoers.d/";
    private static final int MODE = 0440;

    StepResult grant(String user) throws IOException, StepFailed {
        if (!root.isFolder(FOLDER) && !Files.exists(root.resolve(MAIN_FILE))) {
            return new StepResult.Skipped("sudo is not installed");
        }
        // sudo reads capitals as an alias, and ignores files with a dot in their name
        String subject = user.matches("[a-z_][a-z0-9_-]*")
                ? user
                : "#" + accounts.ownership(user).uid();
        String file = FOLDER + "muster-" + subject.replace("#", "");
        try {
            Optional<String> objection = objection(user, file);
            if (objection.isPresent()) {
                root.delete(file);
                return new StepResult.Skipped(objection.get());
            }
        } catch (AccessDeniedException e) {
            return new StepResult.Refused("only root can read the rules of sudo");
        }
        return root.write(file, Bytes.of(subject + " ALL=(ALL:ALL) NOPASSWD: ALL\n"), MODE, Ownership.ROOT)
                ? new StepResult.Done()
                : new StepResult.Unchanged();
    }

    /// An administrator's own decision about the account is never overridden.
    private Optional<String> objection(String user, String ownFile) throws IOException, StepFailed {
        if (!user.equals("core") && !accounts.isInGroup(user, "sudo")) {
            return Optional.of("the existing account is not in the group sudo");
        }
        List<String> files = new ArrayList<>(List.of(MAIN_FILE));
        root.files(FOLDER).stream()
                .filter(name -> !name.contains(".") && !name.endsWith("~"))
                .forEach(name -> files.add(FOLDER + name));
        files.remove(ownFile);
        Pattern rule = Pattern.compile(
                "(?m)^[ \\t]*+(User_Alias[^=\\n]*+= *+)?([^#=\\n]*, *+)?%?" + Pattern.quote(user) + "([\\s,]|$)");
        for (String file : files) {
            if (rule.matcher(root.read(file).orElse("")).find()) {
                return Optional.of("%s has its own rule for %s".formatted(file, user));
            }
        }
        return Optional.empty();
    }
}
