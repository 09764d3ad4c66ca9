package io.muster.cloudconfig;

import io.muster.cloudconfig.document.LineMap;
import io.muster.cloudconfig.document.SourceText;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.document.YamlNode.Style;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.rules.SecurityCheck;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.AnchorNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/// Reader of YAML text. It resolves anchors and merge keys, and creates no typed values or objects.
final class YamlReader {
    /// A limit far above real user-data, which providers limit to 16 to 64 KB.
    static final int MAX_CHARACTERS = 4 << 20;

    private static final int MAX_DEPTH = 1_000;
    private static final int MAX_COLLECTION_ALIASES = 10_000;
    private static final int MAX_PARTS = 1_000_000;
    private static final Pattern BEYOND_UNICODE = Pattern.compile("\\\\U[89A-Fa-f][0-9A-Fa-f]{7}");

    private final String text;
    private final LineMap lines;
    private final Report.Builder report;
    private final Set<Node> open = new HashSet<>();
    /// The keys and list indexes that lead to the current node.
    private final Deque<String> path = new ArrayDeque<>();
    private int parts;

    private YamlReader(String text, Report.Builder report) {
        this.text = text;
        this.lines = new LineMap(text);
        this.report = report;
    }

    /// The first document of the text. It is empty when the text has none or is not YAML; the report then has
    /// the error.
    static Optional<YamlNode> read(String text, Report.Builder report) {
        if (text.length() > MAX_CHARACTERS) {
            report.error(
                    Position.START,
                    FindingCode.TOO_LARGE,
                    "the document has %d characters, more than %d".formatted(text.length(), MAX_CHARACTERS),
                    "download large files at boot instead");
            return Optional.empty();
        }
        return new YamlReader(text, report).first();
    }

    private Optional<YamlNode> first() {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(MAX_CHARACTERS);
        options.setNestingDepthLimit(MAX_DEPTH);
        options.setMaxAliasesForCollections(MAX_COLLECTION_ALIASES);
        // nodes are never constructed, so a tag cannot create an object; the type check reports it
        options.setTagInspector(tag -> true);
        String source = text.indexOf('\t') < 0 ? text : TabReplacer.replaced(lines, options);
        try {
            Iterator<Node> documents =
                    new Yaml(options).composeAll(new StringReader(source)).iterator();
            if (!documents.hasNext()) {
                return Optional.empty();
            }
            YamlNode tree = tree(documents.next());
            warnOfSecond(documents);
            return Optional.of(tree);
        } catch (MarkedYAMLException e) {
            report.add(SyntaxError.of(new Yaml(options).parse(new StringReader(source)), lines, e));
        } catch (YAMLException e) {
            report.error(position(e), code(e), message(e), "remove it");
        } catch (NumberFormatException e) {
            report.error(
                    escapeBeyondUnicode(),
                    FindingCode.SYNTAX,
                    "this escape is not a character",
                    "the highest is \\U0010FFFF");
        } catch (TooMuch e) {
            report.error(e.at, e.code, e.getMessage(), "write the values without aliases");
        }
        return Optional.empty();
    }

    private void warnOfSecond(Iterator<Node> documents) {
        Position second;
        try {
            if (!documents.hasNext()) {
                return;
            }
            second = at(documents.next());
        } catch (YAMLException e) {
            second = position(e);
        } catch (NumberFormatException e) {
            second = escapeBeyondUnicode();
        }
        report.warning(
                second,
                FindingCode.SECOND_DOCUMENT,
                "a second document begins here and is ignored",
                "write one document per file");
        SecurityCheck.secondDocument(
                text.lines().skip(second.line() - 1L).collect(Collectors.joining("\n")), second, report);
    }

    private YamlNode tree(Node node) {
        if (++parts > MAX_PARTS) {
            throw new TooMuch(
                    at(node), FindingCode.TOO_LARGE, "aliases expand the document to more than a million parts");
        }
        if (!open.add(node)) {
            throw new TooMuch(at(node), FindingCode.SYNTAX, where() + " contains itself through an alias");
        }
        try {
            return switch (node) {
                case ScalarNode scalar -> scalar(scalar);
                case SequenceNode sequence -> sequence(sequence);
                case MappingNode mapping when isTemplate(mapping) -> template(mapping);
                case MappingNode mapping -> new YamlNode.Mapping(at(node), entries(mapping));
                case AnchorNode anchor -> tree(anchor.getRealNode());
                default -> throw new IllegalStateException("no such YAML node: " + node.getNodeId());
            };
        } finally {
            open.remove(node);
        }
    }

    private YamlNode.Sequence sequence(SequenceNode sequence) {
        List<YamlNode> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            items.add(below("[" + items.size() + "]", item));
        }
        return new YamlNode.Sequence(at(sequence), items);
    }

    private YamlNode below(String step, Node node) {
        path.addLast(step);
        YamlNode tree = tree(node);
        path.removeLast();
        return tree;
    }

    /// The path of the current node, as messages show it: `coreos.units[0]`.
    private String where() {
        return path.isEmpty() ? "the document" : String.join(".", path).replace(".[", "[");
    }

    /// Whether a node is `{{ name }}` without quotes.
    private boolean isTemplate(MappingNode node) {
        return node.getValue().size() == 1
                && node.getValue().getFirst().getKeyNode() instanceof MappingNode
                && text.startsWith("{{", lines.charOf(node.getStartMark().getIndex()));
    }

    private YamlNode.Scalar template(MappingNode node) {
        int start = lines.charOf(node.getStartMark().getIndex());
        int end = lines.charOf(node.getEndMark().getIndex());
        return new YamlNode.Scalar(
                at(node), text.substring(start, end), Style.TEMPLATE, new SourceText(lines, start, end));
    }

    private YamlNode.Scalar scalar(ScalarNode node) {
        int start = lines.charOf(node.getStartMark().getIndex());
        int end = lines.charOf(node.getEndMark().getIndex());
        int value = afterProperties(start, end);
        boolean tagged = text.substring(start, value).contains("!");
        if (tagged && !ExplicitTags.fits(node.getTag(), node.getValue())) {
            report.error(
                    lines.atChar(value),
                    FindingCode.SYNTAX,
                    "%s is %s, which does not fit its tag".formatted(where(), Quoted.of(node.getValue())),
                    "omit the tag");
        }
        Style style = tagged ? ExplicitTags.style(node.getTag()) : style(node);
        return new YamlNode.Scalar(lines.atChar(value), node.getValue(), style, new SourceText(lines, value, end));
    }

    /// The start of the value itself. SnakeYAML counts the anchor and the tag as parts of the scalar.
    private int afterProperties(int start, int end) {
        int at = start;
        while (at < end && (text.charAt(at) == '&' || text.charAt(at) == '!')) {
            while (at < end && !Character.isWhitespace(text.charAt(at))) {
                at++;
            }
            while (at < end && Character.isWhitespace(text.charAt(at))) {
                at++;
            }
        }
        return at < end ? at : start;
    }

    private List<YamlNode.Entry> entries(MappingNode mapping) {
        List<YamlNode.Entry> entries = new ArrayList<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (tuple.getKeyNode().getTag().equals(Tag.MERGE)) {
                entries.addAll(merged(tree(tuple.getValueNode())));
            } else if (tuple.getKeyNode() instanceof ScalarNode key) {
                entries.add(new YamlNode.Entry(
                        at(key), key.getValue(), style(key), below(key.getValue(), tuple.getValueNode()), false));
            } else {
                report.error(
                        at(tuple.getKeyNode()),
                        FindingCode.SYNTAX,
                        "a key of %s is a list or a section, and must be text".formatted(where()),
                        "put it in quotes");
            }
        }
        return entries;
    }

    /// The entries that `<<` merges, in the order of coreos-cloudinit. The first mapping of a list comes last,
    /// so that it wins.
    private List<YamlNode.Entry> merged(YamlNode value) {
        List<YamlNode> sections =
                value instanceof YamlNode.Sequence list ? list.items().reversed() : List.of(value);
        List<YamlNode.Entry> entries = new ArrayList<>();
        for (YamlNode section : sections) {
            if (section instanceof YamlNode.Mapping mapping) {
                mapping.entries().forEach(entry -> entries.add(entry.asMerged()));
            } else {
                report.error(
                        section.at(),
                        FindingCode.SYNTAX,
                        "<< in %s merges sections, and this is not one".formatted(where()),
                        "name a section with &, and write <<: *NAME");
            }
        }
        return entries;
    }

    private static Style style(ScalarNode node) {
        Tag tag = node.getTag();
        if (tag.equals(Tag.NULL)) {
            return Style.NULL;
        }
        // "y" and "n" are booleans of YAML 1.1 that the library leaves as text
        return node.isPlain() ? Style.PLAIN : Style.TEXT;
    }

    private Position at(Node node) {
        return lines.at(node.getStartMark().getIndex());
    }

    private Position position(YAMLException e) {
        return switch (e) {
            case MarkedYAMLException marked
            when marked.getProblemMark() != null ->
                lines.at(marked.getProblemMark().getIndex());
            case ReaderException reader -> lines.at(first(reader.getCodePoint()));
            default -> Position.START;
        };
    }

    /// The offset of a forbidden character. SnakeYAML only gives an offset in its own buffer.
    private int first(int codePoint) {
        return (int) text.codePoints().takeWhile(c -> c != codePoint).count();
    }

    /// The position of an escape beyond Unicode. SnakeYAML parses its eight digits as a signed number and fails
    /// without a position.
    private Position escapeBeyondUnicode() {
        Matcher escape = BEYOND_UNICODE.matcher(text);
        return escape.find() ? lines.atChar(escape.start()) : Position.START;
    }

    private static FindingCode code(YAMLException e) {
        return e instanceof ReaderException ? FindingCode.SYNTAX : FindingCode.TOO_LARGE;
    }

    private static String message(YAMLException e) {
        return e instanceof ReaderException reader
                ? "character U+%04X is not allowed in YAML".formatted(reader.getCodePoint())
                : "the document is nested too deeply, or has too many aliases";
    }

    /// A limit that was exceeded while the nodes were read.
    private static final class TooMuch extends RuntimeException {
        private final Position at;
        private final FindingCode code;

        TooMuch(Position at, FindingCode code, String message) {
            super(message, null, false, false);
            this.at = at;
            this.code = code;
        }

        @Override
        public String getMessage() {
            return String.valueOf(super.getMessage());
        }
    }
}
