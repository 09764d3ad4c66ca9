package io.muster.fleetctl;

import io.muster.common.os.Reason;
import io.muster.fleet.plan.Admission;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A unit as a person names it: by its name, with or without type, or by the path of its file.
record UnitArgument(String given) {
    String name() {
        return UnitName.ofArgument(given).full();
    }

    /// The name of the template of an instance.
    Optional<String> template() {
        return UnitName.ofArgument(given).template().map(UnitName::full);
    }

    /// The argument with the unit's type appended, if it had none.
    String path() {
        return beside(name());
    }

    /// The local file of this unit.
    Optional<UnitFile> file() throws CommandFailure {
        return read(path(), "failed getting Unit(" + path() + ") from file");
    }

    /// A file named exactly like an argument without a type. It is the last resort, since it is often the program.
    Optional<UnitFile> untypedFile() throws CommandFailure {
        return Files.isDirectory(Path.of(given))
                ? Optional.empty()
                : read(given, missing() + ", and " + given + " is not a unit file");
    }

    /// The template file in the same directory.
    Optional<UnitFile> templateFile() throws CommandFailure {
        Optional<String> template = template();
        return template.isEmpty()
                ? Optional.empty()
                : read(
                        beside(template.get()),
                        fromTemplate() + "unable to load template Unit(" + template.get() + ") from file");
    }

    /// Why there is no file to create the unit from.
    String missing() {
        return template()
                        .map(template -> fromTemplate() + "unable to find template Unit(" + template)
                        .orElse("unable to find Unit(" + name())
                + ") in Registry or on filesystem";
    }

    private String fromTemplate() {
        return "failed getting Unit(" + path() + ") from template: ";
    }

    private String beside(String other) {
        return given.substring(0, given.lastIndexOf('/') + 1) + other;
    }

    private static Optional<UnitFile> read(String path, String context) throws CommandFailure {
        Path file = Path.of(path);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String prefix = "Error creating units: " + context + ": ";
        if (Files.isDirectory(file)) {
            throw new CommandFailure(prefix + "read " + path + ": is a directory");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(UnitFile.parse(decode(in.readNBytes(Admission.UNIT_BYTES + 1))));
        } catch (IOException e) {
            throw new CommandFailure(prefix + Reason.of(file, e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(prefix + e.getMessage());
        }
    }

    /// As in fleet 1.0.0, bytes that are not UTF-8 become U+FFFD.
    private static String decode(byte[] bytes) {
        if (bytes.length > Admission.UNIT_BYTES) {
            throw new IllegalArgumentException(
                    "it exceeds the limit of " + Admission.UNIT_BYTES + " bytes: move data out of the unit file");
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf(0) >= 0) {
            throw new IllegalArgumentException("it is UTF-16 or binary (it has NUL bytes): save it as UTF-8 text");
        }
        // Some editors begin a file with this mark, which would hide the first section.
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
