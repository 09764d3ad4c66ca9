package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.NodeAgent;
import io.muster.common.etcd.V04Flags;
import io.muster.etcdctl.Etcdctl;
import io.muster.fleetctl.Fleetctl;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.Invocation;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Gets each program's help in this process. Reflection keeps the programs' internals package-private.
final class ProgramHelp {
    private static final Path NOWHERE = Path.of("/nonexistent");

    private ProgramHelp() {}

    static HelpText etcd(String... args) throws StartFailure {
        return new HelpText(((Invocation.Print) Invocation.of(List.of(args), Map.of())).text());
    }

    /// The `shortcuts` or `variables` of `--compat=0.4`, each with the flag that it stands for.
    static Map<String, String> etcd04Aliases(String kind) throws ReflectiveOperationException {
        Object table = V04Flags.TABLE;
        Map<String, String> aliases = new TreeMap<>();
        ((Map<?, ?>) call(table.getClass(), table, kind))
                .forEach((alias, flag) -> aliases.put(String.valueOf(alias), String.valueOf(flag)));
        return aliases;
    }

    static CommandSpec discoveryServer() throws ReflectiveOperationException {
        return (CommandSpec) call(Class.forName("io.muster.discovery.DiscoveryFlags"), null, "spec");
    }

    static CommandSpec nodeAgent() throws ReflectiveOperationException {
        Constructor<NodeAgent> constructor = NodeAgent.class.getDeclaredConstructor();
        constructor.setAccessible(true);
        return CommandSpec.forAnnotatedObject(constructor.newInstance());
    }

    static HelpText validate() throws ReflectiveOperationException {
        return new HelpText((String) constant("io.muster.agent.CheckCommands", "USAGE"));
    }

    static HelpText cloudinit() throws ReflectiveOperationException {
        return new HelpText((String) call(Class.forName("io.muster.agent.CloudinitFlags"), null, "usage"));
    }

    static HelpText etcdctl(Map<String, String> environment, String line) throws ReflectiveOperationException {
        List<String> args = List.of(line.split(" ", -1));
        return printed(out -> Etcdctl.run(args, environment, InputStream.nullInputStream(), out, out));
    }

    static HelpText fleetd() throws ReflectiveOperationException {
        return new HelpText((String) constant("io.muster.fleetd.DaemonCommand", "USAGE"));
    }

    static HelpText fleetctl(String... args) throws ReflectiveOperationException {
        return printed(out -> Fleetctl.run(List.of(args), Map.of(), InputStream.nullInputStream(), out, out, NOWHERE));
    }

    /// @param program `Locksmithd` or `Locksmithctl`
    static HelpText locksmith(String program) throws ReflectiveOperationException {
        Constructor<?> machine =
                Class.forName("io.muster.locksmith.Machine").getDeclaredConstructor(Path.class, Map.class);
        machine.setAccessible(true);
        Object host = machine.newInstance(NOWHERE, Map.of());
        Class<?> main = Class.forName("io.muster.locksmith." + program);
        return printed(out -> (Integer) call(main, null, "run", List.of("--help"), Map.of(), host, out, out));
    }

    private interface Program {
        int run(PrintStream out) throws ReflectiveOperationException;
    }

    private static HelpText printed(Program program) throws ReflectiveOperationException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int exitCode = program.run(new PrintStream(output, true, UTF_8));
        if (exitCode != 0) {
            throw new IllegalStateException("help exited with " + exitCode + ": " + output.toString(UTF_8));
        }
        return new HelpText(output.toString(UTF_8));
    }

    private static Object constant(String type, String name) throws ReflectiveOperationException {
        Field field = Class.forName(type).getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(null));
    }

    private static Object call(Class<?> type, @Nullable Object target, String name, Object... args)
            throws ReflectiveOperationException {
        Method method = Stream.of(type.getDeclaredMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == args.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(type.getName() + "." + name));
        method.setAccessible(true);
        return Objects.requireNonNull(method.invoke(target, args));
    }
}
