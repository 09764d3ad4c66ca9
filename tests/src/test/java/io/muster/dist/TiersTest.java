package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Every test runs in `./muster test --ci` or in exactly one part of `--long`, and a workflow runs each of these.
class TiersTest {
    private static final Pattern TEST = Pattern.compile("(?m)^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final List<TestClass> CLASSES = new ArrayList<>();

    private record TestClass(String module, String name, String text) {
        boolean isIt() {
            return name.endsWith("IT");
        }

        List<String> classTags() {
            return matches("(?m)^@Tag\\((.*)\\)", text.replace("\"", ""));
        }

        List<String> methodTags() {
            return matches("(?m)^ +@Tag\\((.*)\\)", text.replace("\"", ""));
        }
    }

    @BeforeAll
    static void readTestClasses() throws IOException {
        for (String module : Reactor.modules()) {
            Path directory = Reactor.directory(module).resolve("src/test/java");
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.walk(directory)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        String name = String.valueOf(file.getFileName()).replace(".java", "");
                        CLASSES.add(new TestClass(module, name, Files.readString(file)));
                    }
                }
            }
        }
        assertFalse(CLASSES.isEmpty());
    }

    @Test
    void eachItIsInCiOrInOnePart() throws IOException {
        Set<String> tiers = tierTags();

        assertNone(
                "tag the class, and none of its methods, with exactly one of " + tiers,
                test -> test.isIt()
                        && (tiersOf(test).size() != 1
                                || !tiers.containsAll(tiersOf(test))
                                || !test.methodTags().isEmpty()));
    }

    @Test
    void noPartIsEmpty() throws IOException {
        assertEquals(
                tierTags(),
                CLASSES.stream()
                        .filter(TestClass::isIt)
                        .flatMap(test -> tiersOf(test).stream())
                        .collect(Collectors.toSet()));
    }

    @Test
    void otherClassesAreInCi() {
        assertNone(
                "a *Test class runs in --ci, and can only have the tag integration",
                test -> !test.isIt()
                        && Stream.concat(test.classTags().stream(), test.methodTags().stream())
                                .anyMatch(tag -> !tag.equals("integration")));
    }

    @Test
    void mavenFindsEveryClassWithTests() {
        assertNone(
                "name it *Test, or *IT in the module tests",
                test -> TEST.matcher(test.text()).find()
                        && !test.text().contains("abstract class " + test.name())
                        && !test.name().endsWith("Test")
                        && !(test.isIt() && test.module().equals("tests")));
    }

    @Test
    void workflowsRunCiAndEveryPart() throws IOException {
        String nightly = read(".github/workflows/long.yml");

        assertEquals(List.of(String.join(", ", parts())), matches("(?m)^ +part: \\[(.*)]$", nightly));
        assertTrue(nightly.contains("--long ${{ matrix.part }}"));
        for (String file : List.of(".ci/run", ".github/workflows/test.yml", "README.md")) {
            assertTrue(read(file).contains("./muster test --ci"), file);
        }
    }

    /// The parts of `--long`, in the order of `--all`.
    static List<String> parts() throws IOException {
        return List.of(
                matches("(?m)^parts=\"(.*)\"$", read("muster")).getFirst().split(" ", -1));
    }

    // The part kubernetes is a script.
    private static Set<String> tierTags() throws IOException {
        return Stream.concat(Stream.of("ci"), parts().stream().filter(part -> !part.equals("kubernetes")))
                .collect(Collectors.toSet());
    }

    // The tag system only says that a class needs Docker or root.
    private static List<String> tiersOf(TestClass test) {
        return test.classTags().stream().filter(tag -> !tag.equals("system")).toList();
    }

    private static void assertNone(String remedy, Predicate<TestClass> violation) {
        assertEquals(
                List.of(),
                CLASSES.stream().filter(violation).map(TestClass::name).toList(),
                remedy);
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Reactor.ROOT.resolve(file));
    }
}
