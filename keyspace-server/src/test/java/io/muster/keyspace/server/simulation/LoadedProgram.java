package io.muster.keyspace.server.simulation;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodTransform;
import java.lang.reflect.Method;
import java.net.URL;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The program, loaded once more: without a log, because a simulated minute would fill pages, and with some
/// changes.
final class LoadedProgram extends ClassLoader {
    private static final List<String> PACKAGES = List.of("io.muster.", "io.microraft.", "org.slf4j.");
    private static final String LOG_PROVIDER = "META-INF/services/org.slf4j.spi.SLF4JServiceProvider";

    private final List<Mutation> mutations;

    LoadedProgram(List<Mutation> mutations) {
        super(LoadedProgram.class.getClassLoader());
        this.mutations = mutations;
    }

    /// Runs schedules in this program. The function tells what is wrong then; null when nothing is.
    Function<Schedule, @Nullable String> simulation() throws ReflectiveOperationException {
        Method run = method(Simulation.class, "violationOf", String.class);
        return schedule -> (String) call(run, schedule.toText());
    }

    /// A static method of this program.
    Method method(Class<?> type, String name, Class<?>... parameters) throws ReflectiveOperationException {
        Method found = loadClass(type.getName()).getDeclaredMethod(name, parameters);
        found.setAccessible(true);
        return found;
    }

    static @Nullable Object call(Method method, Object... arguments) {
        try {
            return method.invoke(null, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method + " failed", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (PACKAGES.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        return name.equals(LOG_PROVIDER)
                ? Collections.enumeration(
                        List.of(Objects.requireNonNull(getClass().getResource("no-log"))))
                : super.getResources(name);
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] bytes = bytes(name);
        for (Mutation mutation : mutations) {
            if (name.equals(mutation.type())) {
                ClassModel model = ClassFile.of().parse(bytes);
                if (model.methods().stream().noneMatch(mutation::changes)) {
                    throw new IllegalStateException(name + " has no method " + mutation.method());
                }
                bytes = transform(model, mutation, mutation.change());
                if (Arrays.equals(
                        bytes,
                        transform(model, mutation, MethodTransform.transformingCode(CodeTransform.ACCEPT_ALL)))) {
                    throw new IllegalStateException("a mutation changes nothing in " + name + "." + mutation.method());
                }
            }
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    private static byte[] transform(ClassModel model, Mutation mutation, MethodTransform change) {
        return ClassFile.of().transformClass(model, ClassTransform.transformingMethods(mutation::changes, change));
    }

    private byte[] bytes(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        try (InputStream in = getParent().getResourceAsStream(file)) {
            if (in == null) {
                throw new FileNotFoundException(file);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
