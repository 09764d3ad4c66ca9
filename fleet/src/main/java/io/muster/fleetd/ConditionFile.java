package io.muster.fleetd;

import io.muster.common.os.Reason;
import io.muster.common.os.ServiceCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The file `condition` in the runtime directory of fleetd's unit, which `node-agent status` reads.
final class ConditionFile {
    private final Path file;
    private @Nullable ServiceCondition last;

    private ConditionFile(Path file) {
        this.file = file;
    }

    /// Empty unless systemd has provided a directory.
    static Optional<ConditionFile> of(Map<String, String> environment) {
        return Optional.ofNullable(environment.get("RUNTIME_DIRECTORY"))
                .map(directories -> directories.split(":", -1)[0])
                .filter(directory -> !directory.isEmpty())
                .map(directory -> new ConditionFile(Path.of(directory, "condition")));
    }

    void update(ServiceCondition condition) {
        if (condition.equals(last)) {
            return;
        }
        last = condition;
        Path draft = file.resolveSibling("condition.new");
        try {
            Files.writeString(draft, condition.line() + "\n");
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LoggerFactory.getLogger(ConditionFile.class)
                    .warn("node-agent status will not show that {}: {}", condition.text(), Reason.of(file, e));
        }
    }
}
