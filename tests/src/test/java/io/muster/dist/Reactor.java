package io.muster.dist;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.xml.sax.InputSource;

/// The Maven modules of this repository: their POMs and their compiled main classes.
final class Reactor {
    static final Path ROOT = root();

    private Reactor() {}

    static Set<String> modules() {
        return select(ROOT, "/*/*[local-name()='modules']/*");
    }

    /// The modules that a module's POM names outside the test scope.
    static Set<String> dependencies(String module) {
        return select(
                ROOT.resolve(module),
                "/*/*[local-name()='dependencies']/*[*[local-name()='groupId']='io.muster']"
                        + "[not(*[local-name()='scope']='test')]/*[local-name()='artifactId']");
    }

    static JavaClasses mainClasses() {
        return new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("-tests.jar"))
                .withImportOption(location -> !location.contains("/io/muster/shaded/"))
                .importPackages("io.muster");
    }

    /// The module that a class was built in.
    static String moduleOf(JavaClass type) {
        String location = type.getSource().orElseThrow().getUri().toString();
        Path file = Path.of(URI.create(location.replaceFirst("^jar:", "")));
        return ROOT.relativize(file).getName(0).toString();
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
