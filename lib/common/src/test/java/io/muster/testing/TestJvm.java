package io.muster.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The command lines of JVMs that tests start.
public final class TestJvm {
    /// These JVMs exit before the optimizing compiler pays off, and spend much of their time loading classes.
    public static final String FAST_START =
            "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

    private TestJvm() {}

    /// A modifiable command that runs a class of this JVM's class path.
    public static List<String> command(Class<?> main, String... arguments) {
        return command(List.of(), main, arguments);
    }

    /// The same with further JVM options.
    public static List<String> command(List<String> options, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(FAST_START.split(" ")));
        command.addAll(List.of("-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path")));
        command.addAll(options);
        command.add(main.getName());
        command.addAll(List.of(arguments));
        return command;
    }
}
