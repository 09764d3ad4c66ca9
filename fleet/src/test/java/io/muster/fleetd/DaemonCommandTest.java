package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DaemonCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "--config a --help", "--config -h", "version -help"})
    void helpWorksInAnyPosition(String line) {
        assertEquals(new DaemonCommand.Print(DaemonCommand.USAGE), parse(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrong", "--config a wrong", "--config=a --wrong", "--version=wrong", "version wrong"})
    void errorNamesTheInvalidArgument(String line) {
        var failure = assertThrows(IllegalArgumentException.class, () -> parse(line));
        assertTrue(failure.toString().contains("wrong"), failure.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--config a=b", "-config=a=b", "--version=false -config a=b"})
    void acceptsGoSyntax(String line) {
        assertEquals(new DaemonCommand.Run(Optional.of(Path.of("a=b"))), parse(line));
    }

    private static DaemonCommand parse(String line) {
        return DaemonCommand.parse(List.of(line.split(" ")));
    }
}
