package io.muster.dist;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.xml.sax.InputSource;

/// The Maven modules of this repository: their POMs and their compiled main classes.
final class Reactor {
    static final Path ROOT = root();

    private static final Map<String, Path> DIRECTORIES = select(ROOT, "/*/*[local-name()='modules']/*").stream()
            .map(ROOT::resolve)
            .collect(Collectors.toMap(directory -> directory.getFileName().toString(), directory -> directory));

    private Reactor() {}

    /// The artifact IDs, which are also the names of the directories.
    static Set<String> modules() {
        return new TreeSet<>(DIRECTORIES.keySet());
    }

    static Path directory(String module) {
        return Objects.requireNonNull(DIRECTORIES.get(module), module);
    }

    /// The modules that a module's POM names outside the test scope.
    static Set<String> dependencies(String module) {
        return select(
                directory(module),
                "/*/*[local-name()='dependencies']/*[*[local-name()='groupId']='io.muster']"
                        + "[not(*[local-name()='scope']='test')]/*[local-name()='artifactId']");
    }

    static JavaClasses mainClasses(String rootPackage) {
        return new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("-tests.jar"))
                .withImportOption(location -> !location.contains("/io/muster/shaded/"))
                .importPackages(rootPackage);
    }

    /// The module that a class was built in.
    static String moduleOf(JavaClass type) {
        String location = type.getSource().orElseThrow().getUri().toString();
        Path file = Path.of(URI.create(location.replaceFirst("^jar:", "")));
        return modules().stream()
                .filter(module -> file.startsWith(directory(module)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(file + " is in no module"));
    }

    private static Set<String> select(Path module, String expression) {
        Path pom = module.resolve("pom.xml");
        try {
            Set<String> texts = new TreeSet<>();
            XPathFactory.newInstance()
                    .newXPath()
                    .evaluateExpression(expression, new InputSource(pom.toUri().toString()), XPathNodes.class)
                    .forEach(node -> texts.add(node.getTextContent()));
            return texts;
        } catch (XPathExpressionException e) {
            throw new IllegalStateException("cannot read " + pom, e);
        }
    }

    private static Path root() {
        try {
            return Path.of(System.getProperty("muster.sources", "..")).toRealPath();
        } catch (IOException e) {
            throw new IllegalStateException("cannot find the repository", e);
        }
    }
}
