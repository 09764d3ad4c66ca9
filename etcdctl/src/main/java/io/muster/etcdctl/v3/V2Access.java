package io.muster.etcdctl.v3;

import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.ApiUse.Fact;
import java.util.List;
import java.util.Optional;

/// What the `auth` and `user` commands say about v2 to a user who has not chosen an API.
public final class V2Access {
    private V2Access() {}

    /// Whether nothing but users or roles suggests that v2 is meant, so that they may have been added by mistake.
    public static boolean hasOnlyUsers(ApiUse use) {
        return !use.has(Fact.V2_KEYS) && !use.has(Fact.V2_REQUESTED);
    }

    /// How to get to v3's users after commands that have run as v2.
    public static String remedy(ApiUse use) {
        String repeat = "export ETCDCTL_API=3, and repeat the user, role and auth commands from the first one.";
        if (!hasOnlyUsers(use) || !use.has(Fact.V2_ROOT)) {
            return "v2 has its own users and roles. For those of v3, " + repeat;
        }
        // A v2 user would keep v3 authentication from closing v2.
        return "The user root was added to v2, which has its own users and roles. If you meant v3, run:\n"
                + (use.has(Fact.V2_AUTH) ? "  ETCDCTL_API=2 etcdctl -u root auth disable\n" : "")
                + "  ETCDCTL_API=2 etcdctl user remove root\nThen " + repeat;
    }

    /// What to say after `user passwd` in one API, if the other may still accept the former password.
    public static Optional<String> passwordNotice(ApiUse use, int changed, int other) {
        if (use.has(Fact.SHARED_USER) && !use.has(Fact.NAMESAKES)) {
            return Optional.empty();
        }
        return Optional.of("This changed v" + changed + "'s user. v" + other + "'s users are unchanged"
                + (use.has(Fact.SHARED_USER) ? ", unless one user add created this user in both" : "")
                + "; use ETCDCTL_API=" + other + " for them.");
    }

    /// Whether the user has not chosen an API, and this is true of the cluster's v2 API.
    static boolean has(Invocation run, Fact fact) throws CommandFailure {
        return served(run).filter(use -> use.has(fact)).isPresent();
    }

    /// Empty if the user has chosen an API, or the endpoints do not serve v2.
    static Optional<ApiUse> served(Invocation run) throws CommandFailure {
        if (!run.options().isApiUnchosen()) {
            return Optional.empty();
        }
        var cluster = run.options().cluster(run.options().endpoints(), null);
        try {
            HttpResponse members = cluster.ask(HttpRequest.get("/v2/members"));
            if (members.status() != 200) {
                return Optional.empty();
            }
            if (!members.header(ApiUse.HEADER).isEmpty()) {
                return Optional.of(ApiUse.read(members.header(ApiUse.HEADER)));
            }
            boolean enabled =
                    cluster.ask(HttpRequest.get("/v2/auth/enable")).text().contains("true");
            return Optional.of(new ApiUse(
                    "", enabled ? List.of(Fact.V2_KEYS, Fact.V2_ROOT, Fact.V2_AUTH) : List.of(Fact.V2_KEYS)));
        } catch (ClusterUnavailable e) {
            // The address serves only gRPC.
            return Optional.empty();
        }
    }
}
