package io.muster.api.v2;

import io.muster.api.clients.RequestTrail;
import io.muster.api.v2.MessageRoutes.Denial;
import io.muster.common.admission.Audience;
import io.muster.common.cluster.Feature;
import io.muster.http.server.Exchange;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.reserved.MachineKeys;
import io.muster.member.MemberView;
import io.muster.member.cluster.ReservationProtocol;
import io.muster.member.cluster.ReservationProtocol.ReservationOrder;
import io.muster.member.cluster.ReservationProtocol.ReservationState;
import io.muster.member.cluster.ReservationProtocol.ReservationStep;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The route of [ReservationProtocol].
record ReservationApi(MemberView member) {
    private static final Logger LOG = LoggerFactory.getLogger(ReservationApi.class);

    // Each v2 request is compared with all of them.
    private static final int DIRECTORIES_MAX = 64;
    private static final int CHARS_MAX = 256;

    void addTo(MessageRoutes routes) {
        routes.add(ReservationProtocol.PATH, Audience.ADMIN, "etcdctl reserved", ReservationOrder.class, this::serve);
    }

    private ReservationState serve(ReservationOrder order, Exchange exchange) throws Denial {
        List<String> named = new ArrayList<>();
        for (String directory : order.directories()) {
            named.add(clean(directory));
        }
        if (member.keyspace().barrier().join().isPresent()) {
            throw new Denial(503, "it has no quorum; start the other members");
        }
        if (order.step() == ReservationStep.CLOSE) {
            change(closing(named), exchange);
        } else if (order.step() == ReservationStep.OPEN) {
            change(opening(named), exchange);
        }
        List<String> closed = closed();
        return new ReservationState(
                closed,
                machineKeys()
                        .filter(key -> closed.stream().map(Key::of).noneMatch(key::isAtOrBelow))
                        .map(Key::path)
                        .toList());
    }

    private ClientChange.Reserve closing(List<String> named) throws Denial {
        List<String> directories =
                named.isEmpty() ? machineKeys().map(Key::path).toList() : named;
        if (Stream.concat(closed().stream(), directories.stream()).distinct().count() > DIRECTORIES_MAX) {
            throw new Denial(
                    409,
                    "a cluster reserves at most " + DIRECTORIES_MAX
                            + " directories; close a common parent, or open others first");
        }
        return new ClientChange.Reserve(directories, true);
    }

    private ClientChange.Reserve opening(List<String> named) throws Denial {
        List<String> closed = closed();
        for (String directory : named) {
            if (!closed.contains(directory)) {
                throw new Denial(
                        409,
                        directory
                                + " is not a reserved directory; name one that etcdctl reserved list shows as closed");
            }
        }
        return new ClientChange.Reserve(named.isEmpty() ? closed : named, false);
    }

    private void change(ClientChange.Reserve change, Exchange exchange) throws Denial {
        int version = member.cluster().version();
        if (!Feature.CLIENT_RECORD.isIn(version)) {
            throw new Denial(
                    409,
                    "reserved keys need cluster version " + Feature.CLIENT_RECORD.version() + ", but the cluster has "
                            + version + "; upgrade and start all members, without --max-cluster-version");
        }
        if (new AdminChange(member, exchange)
                        .propose(() -> member.change(change))
                        .join()
                instanceof Failure failure) {
            throw new Denial(failure.code() == ErrorCode.UNAUTHORIZED ? 401 : 503, failure.cause());
        }
        change.directories().forEach(each -> RequestTrail.of(exchange.request()).detail("changed", each));
        LOG.info("{} {} to application certificates", change.closed() ? "closed" : "opened", change.directories());
    }

    private List<String> closed() {
        return member.cluster().clients().reserved().directories();
    }

    private Stream<Key> machineKeys() {
        return Stream.concat(MachineKeys.DEFAULTS.stream(), MachineKeys.ofFleet(member.survey()).stream())
                .distinct();
    }

    private static String clean(String directory) throws Denial {
        if (!directory.matches("\\P{C}{0," + CHARS_MAX + "}")) {
            throw new Denial(
                    400,
                    "a directory has more than " + CHARS_MAX
                            + " characters, or a control character; name one above it");
        }
        Key key = Key.of(directory);
        if (!directory.startsWith("/") || directory.contains("*") || key.isRoot()) {
            throw new Denial(
                    400,
                    "cannot reserve \"" + directory + "\"; name a v2 directory below the root, without *, such as "
                            + MachineKeys.FLEET);
        }
        return key.path();
    }
}
