package io.muster.dist;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the references to the manual that lead nowhere, and the pages that no link leads to.
final class ManualLinks {
    /// Directories that Git, a build or a local run writes.
    private static final Pattern GENERATED = Pattern.compile("\\.git|\\.idea|\\.vagrant|target|.*\\.(data|etcd)");

    /// Matches URLs too, so that a path within another project's URL is consumed with it.
    private static final Pattern URL_OR_PAGE = Pattern.compile("https?://\\S+|\\bdocs/[\\w/.-]+\\.md\\b");

    private final Path root;
    private final Map<Path, MarkdownPage> pages = new TreeMap<>();
    private final List<Path> sources = new ArrayList<>();

    ManualLinks(Path root) throws IOException {
        this.root = root;
        collect(root);
    }

    /// Relative links and images whose file or anchor does not exist, as `PAGE: DESTINATION`.
    List<String> brokenLinks() {
        List<String> broken = new ArrayList<>();
        for (Path page : pages.keySet()) {
            relativeLinks(page)
                    .filter(link -> !resolves(page, link))
                    .forEach(link -> broken.add(root.relativize(page) + ": " + link));
        }
        return broken;
    }

    /// The pages under `docs` that no chain of links from the README reaches.
    List<String> unreachablePages() {
        Set<Path> reached = new HashSet<>();
        visit(root.resolve("README.md"), reached);
        return pages.keySet().stream()
                .filter(page -> page.startsWith(root.resolve("docs")) && !reached.contains(page))
                .map(page -> root.relativize(page).toString())
                .toList();
    }

    /// Missing pages that files other than Markdown name, as `FILE: PATH`.
    List<String> missingNamedPages() throws IOException {
        List<String> missing = new ArrayList<>();
        for (Path source : sources) {
            // Some files are binary, and this charset decodes any byte.
            URL_OR_PAGE
                    .matcher(Files.readString(source, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .filter(name -> name.startsWith("docs/") && !pages.containsKey(root.resolve(name)))
                    .forEach(name -> missing.add(root.relativize(source) + ": " + name));
        }
        return missing;
    }

    private void collect(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (Files.isDirectory(entry)) {
                    if (!GENERATED.matcher(name).matches()) {
                        collect(entry);
                    }
                } else if (name.endsWith(".md")) {
                    pages.put(entry, new MarkdownPage(entry));
                } else if (Files.isRegularFile(entry)) {
                    sources.add(entry);
                }
            }
        }
    }

    private void visit(Path page, Set<Path> reached) {
        if (reached.add(page)) {
            relativeLinks(page).forEach(link -> visit(target(page, link), reached));
        }
    }

    private Stream<URI> relativeLinks(Path file) {
        return Stream.ofNullable(pages.get(file))
                .flatMap(page -> page.destinations().stream())
                .map(URI::create)
                .filter(link -> !link.isAbsolute());
    }

    private boolean resolves(Path page, URI link) {
        Path target = target(page, link);
        if (link.getFragment() == null) {
            return target.startsWith(root) && Files.exists(target);
        }
        MarkdownPage linked = pages.get(target);
        return linked != null && linked.anchors().contains(link.getFragment());
    }

    private static Path target(Path page, URI link) {
        return link.getPath().isEmpty()
                ? page
                : page.resolveSibling(link.getPath()).normalize();
    }
}
