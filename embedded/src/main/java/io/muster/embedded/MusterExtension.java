package io.muster.embedded;

import java.util.Objects;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// A JUnit Jupiter extension that starts a [MusterCluster], passes it to parameters of that type, and closes it.
///
/// ```java
/// @RegisterExtension
/// static final MusterExtension MUSTER = new MusterExtension(MusterCluster.builder().members(3));
///
/// @Test
/// void survivesLeaderLoss(MusterCluster cluster) {
///     cluster.leader().stop();
/// }
/// ```
///
/// In a static field, or with `@ExtendWith` on a class, the tests of the class share one cluster. In an instance field,
/// or with `@ExtendWith` on a method, each test has its own. With `@TestInstance(PER_CLASS)`, an instance field acts
/// like a static one. A cluster that exists in an enclosing scope is always reused: that of the class, of a `@Nested`
/// class with `PER_CLASS`, or of a `@MethodSource` factory with such a parameter. A [fault][MusterMember#fault()]
/// of a member fails the test.
public final class MusterExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(MusterExtension.class);

    private final MusterCluster.Builder builder;

    /// Creates an extension with the default cluster of one member.
    public MusterExtension() {
        this(MusterCluster.builder());
    }

    /// Creates an extension with other options.
    ///
    /// @param builder starts each cluster
    public MusterExtension(MusterCluster.Builder builder) {
        this.builder = Objects.requireNonNull(builder, "builder");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        open(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        open(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        release(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        release(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == MusterCluster.class;
    }

    @Override
    public MusterCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return open(context);
    }

    // A store also finds the cluster of an enclosing context, but removes only its own.
    private MusterCluster open(ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(NAMESPACE);

        if (store.get(this) instanceof Stored(MusterCluster existing)) {
            return existing;
        }
        MusterCluster cluster = builder.start();
        store.put(this, new Stored(cluster));
        return cluster;
    }

    private void release(ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        if (store.remove(this) instanceof Stored own) {
            own.close();
        } else if (store.get(this) instanceof Stored(MusterCluster shared)) {
            shared.members().forEach(MusterMember::reportFault);
        }
    }

    /// Lets JUnit close a cluster whose context gets no callback. Before 5.13, it ignores `AutoCloseable`.
    @SuppressWarnings("deprecation")
    private record Stored(MusterCluster cluster) implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            cluster.close();
        }
    }
}
