package io.muster.keyspace.server.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.muster.common.etcd.Flag;
import io.muster.common.etcd.Flag.Kind;
import io.muster.common.etcd.FlagTable;
import io.muster.common.flags.Booleans;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The settings in the YAML or JSON file of `--config-file`, as flag values. Null and empty values count as absent.
final class ConfigFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9.]{1,30}([eE][+-]?[0-9]{1,2})?");

    private final String path;
    private final ConfigKeys keys;
    private final Map<Flag, String> values = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private ConfigFile(String path, FlagTable table) {
        this.path = path;
        this.keys = new ConfigKeys(table);
    }

    static ConfigFile read(String path, FlagTable table) {
        ConfigFile file = new ConfigFile(path, table);
        try {
            file.readDocuments(text(Path.of(path)));
        } catch (CharacterCodingException e) {
            file.faults.add("the configuration file " + path + " is not UTF-8 text; save it as UTF-8");
        } catch (JsonProcessingException e) {
            // The indented lines of the message quote the file, which may hold a password.
            file.faults.add("the configuration file " + path + " is not valid YAML or JSON: "
                    + (e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ")
                    + e.getOriginalMessage()
                            .lines()
                            .filter(line -> !line.isEmpty() && !line.startsWith(" "))
                            .collect(Collectors.joining(": ")));
        } catch (IOException | InvalidPathException e) {
            file.faults.add("the configuration file " + path + " cannot be read: " + Reason.of(e)
                    + "; check --config-file and ETCD_CONFIG_FILE");
        }
        return file;
    }

    /// The valid values.
    Map<Flag, String> values() {
        return values;
    }

    List<String> faults() {
        return faults;
    }

    List<String> warnings() {
        return warnings;
    }

    private static String text(Path path) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException("it is larger than " + BYTES_MAX + " bytes");
        }
        String text = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private void readDocuments(String text) throws IOException {
        List<ConfigNode> documents = ConfigParser.parse(text);
        if (!documents.isEmpty()) {
            readSection("", documents.getFirst());
        }
        documents.stream()
                .skip(1)
                .filter(document -> !document.isEmpty())
                .forEach(document ->
                        faults.add(at(document) + "a second YAML document would be ignored; remove the line '---'"));
    }

    /// @param section the keys that lead here, each followed by a dot
    private void readSection(String section, ConfigNode node) {
        if (!node.isMapping()) {
            if (!node.isEmpty()) {
                faults.add(at(node) + "expected lines of the form 'key: value'"
                        + (section.isEmpty() ? "" : " below " + section.substring(0, section.length() - 1)));
            }
            return;
        }
        Map<String, ConfigNode> entries = new LinkedHashMap<>();
        for (ConfigNode entry : node.children()) {
            // etcd matches keys in any case.
            String key = section + entry.key().toLowerCase(Locale.ROOT);
            ConfigNode earlier = entries.put(key, entry);
            if (earlier != null && !earlier.key().equals(entry.key())) {
                // etcd would apply both, so dropping one could lift a restriction.
                faults.add(at(entry) + entry.key() + " repeats " + earlier.key() + " in another case; merge them");
            } else if (earlier != null) {
                warnings.add(at(entry) + key + " is repeated; only the last one is used");
            }
        }
        entries.forEach(this::readEntry);
    }

    private void readEntry(String key, ConfigNode value) {
        String place = at(value);
        Optional<Flag> flag = keys.flag(key);
        if (ConfigKeys.isSection(key)) {
            readSection(key + ".", value);
        } else if (flag.isPresent()) {
            take(place + key, flag.get(), value);
        } else if (ConfigKeys.isVital(key) && !value.isEmpty()) {
            faults.add(place + "unknown key " + key
                    + " may affect access or data, so it is not ignored; correct or remove it");
        } else {
            warnings.add(place + "unknown key " + key + " is ignored");
        }
    }

    private void take(String place, Flag flag, ConfigNode value) {
        if (value.isEmpty()) {
            return;
        }
        String text;
        if (!value.isList() && !value.isMapping()) {
            text = text(flag, value);
        } else if (value.isList() && ConfigKeys.takesList(flag)) {
            if (!value.children().stream().allMatch(ConfigFile::isItem)) {
                faults.add(place + " must be a list of plain values without commas");
                return;
            }
            text = String.join(
                    ",", value.children().stream().map(ConfigNode::text).toList());
        } else {
            faults.add(place + " takes " + (ConfigKeys.takesList(flag) ? "a value or a list" : "a single value"));
            return;
        }
        Optional<String> fault = flag.fault(text);
        if (fault.isPresent()) {
            faults.add(place + " has the invalid value \"" + text + "\": " + fault.get());
        } else if (!text.equals(values.getOrDefault(flag, text))) {
            faults.add(place + " contradicts another key for --" + flag.name() + "; remove one of them");
        } else {
            values.put(flag, text);
        }
    }

    private static String text(Flag flag, ConfigNode scalar) {
        String text = scalar.text();
        return switch (flag.kind()) {
            case Kind.Switch _ when text.matches("[yYnN]") -> String.valueOf(text.equalsIgnoreCase("y"));
            case Kind.Switch _ ->
                Booleans.parseLenient(text).map(String::valueOf).orElse(text);
            case Kind.Count _, Kind.Matching _ -> integer(scalar).orElse(text);
            case Kind.Interval _, Kind.Timespan _ ->
                integer(scalar).map(nanos -> nanos + "ns").orElse(text);
            default -> ConfigKeys.takesList(flag) ? text.strip() : text;
        };
    }

    // Templates write large numbers as 8.589934592e+09.
    private static Optional<String> integer(ConfigNode scalar) {
        String text = scalar.text().replace("_", "");
        try {
            if (scalar.type() == JsonToken.VALUE_NUMBER_INT) {
                return Optional.of(Long.decode(text).toString());
            }
            return scalar.type() == JsonToken.VALUE_NUMBER_FLOAT
                            && NUMBER.matcher(text).matches()
                    ? Optional.of(new BigDecimal(text).toBigIntegerExact().toString())
                    : Optional.empty();
        } catch (NumberFormatException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static boolean isItem(ConfigNode node) {
        return node.type().isScalarValue() && !node.isEmpty() && !node.text().contains(",");
    }

    private String at(ConfigNode node) {
        return path + ":" + node.line() + ": ";
    }
}
