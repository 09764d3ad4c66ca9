package io.muster.dist;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.ext.heading.anchor.IdGenerator;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/// A parsed Markdown file.
final class MarkdownPage {
    private final Node document;

    MarkdownPage(Path file) {
        try {
            document = Parser.builder().build().parse(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /// The destinations of all links and images.
    List<String> destinations() {
        return Stream.concat(
                        all(Link.class).map(Link::getDestination),
                        all(Image.class).map(Image::getDestination))
                .toList();
    }

    /// The anchors of the headings, as GitHub generates them.
    List<String> anchors() {
        IdGenerator ids = IdGenerator.builder().build();
        return all(Heading.class).map(heading -> ids.generateId(text(heading))).toList();
    }

    List<FencedCodeBlock> codeBlocks() {
        return all(FencedCodeBlock.class).toList();
    }

    private <T extends Node> Stream<T> all(Class<T> type) {
        return tree(document).filter(type::isInstance).map(type::cast);
    }

    private static String text(Heading heading) {
        return tree(heading)
                .map(node -> switch (node) {
                    case Text text -> text.getLiteral();
                    case Code code -> code.getLiteral();
                    default -> "";
                })
                .collect(Collectors.joining());
    }

    private static Stream<Node> tree(Node node) {
        Stream<Node> children = Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNext);
        return Stream.concat(Stream.of(node), children.flatMap(MarkdownPage::tree));
    }

    /// The text of the first code block with this beginning.
    String blockStarting(String start) {
        return codeBlocks().stream()
                .map(FencedCodeBlock::getLiteral)
                .filter(block -> block.startsWith(start))
                .findFirst()
                .orElseThrow();
    }
}
