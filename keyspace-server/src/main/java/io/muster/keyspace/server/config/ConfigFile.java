package io.muster.keyspace.server.config;

import io.muster.flags.Booleans;
import io.muster.keyspace.server.config.Flag.Kind;
import io.muster.keyspace.server.process.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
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
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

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
        } catch (IOException | InvalidPathException e) {
            file.faults.add("the configuration file " + path + " cannot be read: " + Reason.of(e)
                    + "; check --config-file and ETCD_CONFIG_FILE");
        } catch (YAMLException e) {
            // The library's own message quotes the line, which may hold a password.
            String problem = e instanceof MarkedYAMLException marked
                    ? "line " + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem()
                    : e.getMessage();
            file.faults.add("the configuration file " + path + " is not valid YAML or JSON: " + problem);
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
        try (Reader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            String text = reader.readAllAsString();
            // JSON may be indented with tabs, which the YAML parser rejects.
            return text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        }
    }

    private void readDocuments(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMergeOnCompose(true);
        boolean first = true;
        for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
            if (first) {
                readSection("", document);
            } else if (!isEmpty(document)) {
                faults.add(at(document) + "a second YAML document would be ignored; remove the line '---'");
            }
            first = false;
        }
    }

    /// @param section the keys that lead here, each followed by a dot
    private void readSection(String section, Node node) {
        if (!(node instanceof MappingNode mapping)) {
            if (!isEmpty(node)) {
                faults.add(at(node) + "expected lines of the form 'key: value'"
                        + (section.isEmpty() ? "" : " below " + section.substring(0, section.length() - 1)));
            }
            return;
        }
        Map<String, NodeTuple> entries = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            // etcd matches keys in any case.
            String key = section
                    + (entry.getKeyNode() instanceof ScalarNode name
                            ? name.getValue().toLowerCase(Locale.ROOT)
                            : "?");
            if (entries.put(key, entry) != null) {
                warnings.add(at(entry.getKeyNode()) + key + " is repeated; only the last one is used");
            }
        }
        entries.forEach(this::readEntry);
    }

    private void readEntry(String key, NodeTuple entry) {
        Node value = entry.getValueNode();
        String place = at(entry.getKeyNode());
        Optional<Flag> flag = keys.flag(key);
        if (ConfigKeys.isSection(key)) {
            readSection(key + ".", value);
        } else if (flag.isPresent()) {
            take(place + key, flag.get(), value);
        } else if (ConfigKeys.isVital(key) && !isEmpty(value)) {
            faults.add(place + "unknown key " + key
                    + " may affect access or data, so it is not ignored; correct or remove it");
        } else {
            warnings.add(place + "unknown key " + key + " is ignored");
        }
    }

    private void take(String place, Flag flag, Node value) {
        if (isEmpty(value)) {
            return;
        }
        String text;
        if (value instanceof ScalarNode scalar) {
            text = text(flag, scalar);
        } else if (value instanceof SequenceNode list && ConfigKeys.takesList(flag)) {
            if (!list.getValue().stream().allMatch(ConfigFile::isItem)) {
                faults.add(place + " must be a list of plain values without commas");
                return;
            }
            text = String.join(
                    ",",
                    list.getValue().stream()
                            .map(item -> ((ScalarNode) item).getValue())
                            .toList());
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

    private static String text(Flag flag, ScalarNode scalar) {
        String text = scalar.getValue();
        return switch (flag.kind()) {
            case Kind.Switch _ ->
                Booleans.parseLenient(text).map(String::valueOf).orElse(text);
            case Kind.Count _, Kind.Matching _ -> integer(scalar).orElse(text);
            case Kind.Interval _, Kind.Timespan _ ->
                integer(scalar).map(nanos -> nanos + "ns").orElse(text);
            default -> ConfigKeys.takesList(flag) ? text.strip() : text;
        };
    }

    // Templates write large numbers as 8.589934592e+09.
    private static Optional<String> integer(ScalarNode scalar) {
        String text = scalar.getValue().replace("_", "");
        try {
            if (scalar.getTag().equals(Tag.INT)) {
                return Optional.of(Long.decode(text).toString());
            }
            return scalar.getTag().equals(Tag.FLOAT) && NUMBER.matcher(text).matches()
                    ? Optional.of(new BigDecimal(text).toBigIntegerExact().toString())
                    : Optional.empty();
        } catch (NumberFormatException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static boolean isItem(Node node) {
        return node instanceof ScalarNode item
                && !isEmpty(item)
                && !item.getValue().contains(",");
    }

    private static boolean isEmpty(Node node) {
        return switch (node) {
            case ScalarNode scalar ->
                scalar.getTag().equals(Tag.NULL) || scalar.getValue().isEmpty();
            case SequenceNode list -> list.getValue().isEmpty();
            default -> false;
        };
    }

    private String at(Node node) {
        return path + ":" + (node.getStartMark().getLine() + 1) + ": ";
    }
}
