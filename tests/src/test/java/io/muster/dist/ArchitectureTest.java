package io.muster.dist;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the compiled classes and the POMs against the diagram and the rules in `docs/develop/architecture.md`.
class ArchitectureTest {
    private static final String SERVER = "io.muster.keyspace.server.";
    private static final String WALL_CLOCK =
            "java\\.time\\.\\w+\\.(now|system\\w*)|java\\.lang\\.System\\.currentTimeMillis";

    private static final JavaClasses CLASSES = Reactor.mainClasses("io.muster");
    private static final Map<String, String> MODULE_OF_CLASS =
            CLASSES.stream().collect(Collectors.toMap(JavaClass::getName, Reactor::moduleOf));
    private static final ModuleDiagram DIAGRAM =
            ModuleDiagram.read(Reactor.ROOT.resolve("docs/develop/architecture.md"));
    private static final DescribedPredicate<JavaClass> V3_DISK = resideInAnyPackage("io.muster.mvcc.disk");
    /// The packages of `common` that `keyspace` uses, and whose rules they share.
    private static final DescribedPredicate<JavaClass> SHARED =
            resideInAnyPackage("io.muster.common.bytes", "io.muster.common.cluster");
    /// What must give the same result on every member.
    private static final DescribedPredicate<JavaClass> STORES =
            in("keyspace", "mvcc").and(not(V3_DISK)).or(SHARED);
    private static final DescribedPredicate<JavaClass> CORE =
            STORES.or(in("cloud-config")).or(resideInAnyPackage("io.muster.fleet..", "io.muster.common.etcd"));

    static Set<String> modules() {
        return Reactor.modules();
    }

    static Stream<String> modulesWithMainClasses() {
        return modules().stream().filter(module -> !module.equals("tests"));
    }

    @Test
    void diagramNamesExactlyTheModules() {
        assertEquals(
                modules(),
                DIAGRAM.arrows().keySet().stream()
                        .flatMap(module -> DIAGRAM.reachable(module).stream())
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @MethodSource("modules")
    void pomMatchesTheDiagram(String module) {
        Set<String> declared = Reactor.dependencies(module);
        String message = module + "/pom.xml declares " + declared + "; the diagram has " + DIAGRAM.direct(module);

        assertTrue(declared.containsAll(DIAGRAM.direct(module)), message);
        assertTrue(DIAGRAM.reachable(module).containsAll(declared), message);
    }

    @ParameterizedTest
    @MethodSource("modulesWithMainClasses")
    void classesFollowTheDiagram(String module) {
        String[] forbidden = modules().stream()
                .filter(other -> !DIAGRAM.reachable(module).contains(other))
                .toArray(String[]::new);

        forbid(in(module), in(forbidden));
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "discovery-server"})
    void programDoesNotNeedTheWholeServer(String module) {
        assertFalse(DIAGRAM.reachable(module).contains("keyspace-server"));
    }

    @Test
    void packageBelongsToOneModule() {
        Map<String, Set<String>> modulesByPackage = CLASSES.stream()
                .collect(Collectors.groupingBy(
                        JavaClass::getPackageName, Collectors.mapping(Reactor::moduleOf, Collectors.toSet())));

        assertEquals(
                List.of(),
                modulesByPackage.entrySet().stream()
                        .filter(entry -> entry.getValue().size() > 1)
                        .toList());
    }

    @Test
    void onlyMemberPartsNamesTheEngineImplementation() {
        forbid(not(in("consensus")).and(not(nameMatching(".*\\.MemberParts"))), nameMatching(".*\\.MicroRaftEngine"));
    }

    @Test
    void heapSharesAreInOneTable() {
        forbidCalls(not(nameMatching(".*\\.HeapShare")), "java\\.lang\\.Runtime\\.maxMemory");
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.muster.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void librariesStayInTheirPackages() {
        forbid(not(in("consensus")), resideInAnyPackage("io.microraft.."));
        forbid(not(in("grpc")), resideInAnyPackage("io.netty.."));
        forbid(not(in("grpc-messages")), resideInAnyPackage("io.grpc.."));
        forbid(not(resideInAnyPackage("io.muster.cloudconfig", "io.muster.etcdctl")), resideInAnyPackage("org.yaml.."));
        forbid(not(V3_DISK), resideInAnyPackage("org.rocksdb.."));
        forbid(STORES, V3_DISK.or(resideInAnyPackage("org.slf4j..")));
    }

    @Test
    void httpServerStaysAtTheEdges() {
        DescribedPredicate<JavaClass> edges = in("discovery-server", "grpc")
                .or(in("http").and(not(resideInAnyPackage("io.muster.http.crypto"))))
                .or(resideInAnyPackage(
                        "io.muster.api.clients",
                        "io.muster.api.console",
                        "io.muster.api.keys",
                        "io.muster.api.v2",
                        "io.muster.api.v3.gateway",
                        "io.muster.api.v3.port",
                        "io.muster.fleetd.api",
                        "io.muster.member.peer",
                        SERVER + "agreement",
                        SERVER + "proxy",
                        SERVER + "v04"));

        forbid(not(edges), resideInAnyPackage("org.eclipse.jetty..", "io.javalin.."));
    }

    /// Only the admission path may start a server, handle a request before its route, or read a body.
    @Test
    void requestsTakeTheAdmissionPath() {
        String fleet = "io\\.muster\\.fleetd\\.api\\.";
        String web = "io\\.muster\\.http\\.server\\.";
        forbidCalls(
                not(nameMatching(web + "RequestBody|" + fleet + "Bodies|.*\\.(http\\.client|server\\.proxy)\\..*")),
                "org\\.eclipse\\.jetty\\.(server\\.Request\\.(read|demand|asInputStream|getParameters\\w*)"
                        + "|io\\.Content\\$Source\\.\\w+|io\\.Content\\.copy|server\\.FormFields\\.\\w+)");
        forbidCalls(resideInAnyPackage(SERVER + "proxy"), "org\\.eclipse\\.jetty\\.server\\.Request\\.(read|demand)");
        forbidCalls(
                not(nameMatching(web + "WorkerRoute")),
                "io\\.javalin\\.(config\\.RoutesConfig|router\\.\\w+)\\.(?!exception$).*");
        assertEquals(
                Set.of(
                        "AgreementPort",
                        "ApiServer",
                        "ClientApi",
                        "DiscoveryServer",
                        "LoopbackProxy",
                        "MonitoringPort",
                        "PeerListener",
                        "ProxyPort"),
                names(type -> type.getAccessesFromSelf().stream()
                        .map(access -> access.getTargetOwner().getName() + "." + access.getName())
                        .anyMatch(
                                Set.of("io.javalin.Javalin.create", "org.eclipse.jetty.server.Server.<init>")
                                        ::contains)),
                "a new port needs an EntryHandler, and an entry in AdmissionIT");
        // Besides the two entries, these only count or reject requests.
        assertEquals(
                Set.of(
                        "EntryHandler",
                        "ApiServer",
                        "ConnectionLimiter",
                        "GracefulShutdown",
                        "NewTokenLimiter",
                        "NewTokenQueue",
                        "RequestLimiter"),
                names(type -> type.getMethods().stream()
                        .anyMatch(method -> method.getName().equals("handle")
                                && method.getFullName().contains("org.eclipse.jetty.server.Request"))),
                "add a route instead of a handler");
    }

    @Test
    void coresDoNoIo() {
        // a URI is only a value
        forbid(CORE, nameMatching("java\\.(io\\.File|nio\\.file\\.|nio\\.channels\\.|net\\.(?!URI)).*"));
        forbid(
                in("cloud-config"),
                in("common").and(not(resideInAnyPackage("..common.bytes", "..common.etcd", "..common.flags"))));
        forbid(in("keyspace").or(SHARED), in("common").and(not(SHARED)));
        // parsers may read a stream that the caller opened
        forbid(
                in("keyspace").or(SHARED),
                nameMatching("java\\.(io\\.(?!IOException$|InputStream$|Serializable$)|net\\.).*"));
    }

    @Test
    void coresUseNoClockOrThread() {
        forbidCalls(CORE, WALL_CLOCK + "|java\\.lang\\.System\\.nanoTime");
        forbid(
                CORE,
                nameMatching("java\\.lang\\.Thread|java\\.util\\.(Timer|concurrent\\.(\\w*Executor|ForkJoin)\\w*)"));
        forbidCalls(STORES, ".*\\.(wait|supplyAsync|runAsync)|java\\.util\\.concurrent\\.\\w+\\.join");
    }

    @Test
    void storesAreDeterministic() {
        forbid(STORES, nameMatching("java\\..*(Random\\w*|\\.UUID|\\.HashMap|\\.HashSet)"));
        forbidCalls(STORES, ".*\\.(identityHashCode|parallelStream|random)");
    }

    @Test
    void keyspaceIsLayered() {
        forbid(
                resideInAnyPackage("io.muster.keyspace"),
                resideInAnyPackage("io.muster.keyspace.store..", "io.muster.keyspace.wire.."));
        forbid(resideInAnyPackage("io.muster.keyspace.store.."), resideInAnyPackage("io.muster.keyspace.wire.."));
    }

    /// Setting a machine's clock must not affect its units and leases. `EngineCounts` only displays the time.
    @Test
    void fleetdUsesTheMonotonicClock() {
        forbidCalls(resideInAnyPackage("io.muster.fleetd..").and(not(nameMatching(".*\\.EngineCounts"))), WALL_CLOCK);
    }

    /// Names that differ only by a plural `s` are as easy to confuse as equal ones.
    @Test
    void serverClassNamesAreUnique() {
        List<String> names = CLASSES
                .that(in(
                        "keyspace",
                        "host",
                        "http",
                        "storage",
                        "consensus",
                        "member",
                        "offline",
                        "api",
                        "keyspace-server",
                        "discovery-server",
                        "grpc"))
                .stream()
                .filter(JavaClass::isTopLevelClass)
                .map(JavaClass::getSimpleName)
                .filter(name -> !name.equals("package-info"))
                .toList();
        Set<String> seen = new HashSet<>();

        assertEquals(List.of(), names.stream().filter(name -> !seen.add(name)).toList());
        assertEquals(
                List.of(),
                names.stream().filter(name -> seen.contains(name + "s")).toList());
    }

    private static Set<String> names(Predicate<JavaClass> wanted) {
        return CLASSES.stream()
                .filter(wanted)
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .collect(Collectors.toSet());
    }

    private static DescribedPredicate<JavaClass> in(String... modules) {
        List<String> names = List.of(modules);
        return describe("are in " + names, type -> names.contains(MODULE_OF_CLASS.getOrDefault(type.getName(), "")));
    }

    private static void forbid(DescribedPredicate<? super JavaClass> from, DescribedPredicate<? super JavaClass> to) {
        noClasses().that(from).should().dependOnClassesThat(to).check(CLASSES);
    }

    private static void forbidCalls(DescribedPredicate<? super JavaClass> from, String methods) {
        DescribedPredicate<JavaAccess<?>> calls = describe(
                "the target is " + methods,
                access -> (access.getTargetOwner().getName() + "." + access.getName()).matches(methods));
        noClasses().that(from).should().accessTargetWhere(calls).check(CLASSES);
    }
}
