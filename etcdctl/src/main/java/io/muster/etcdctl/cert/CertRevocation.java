package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.MemberUnreachable;
import io.muster.common.os.Reason;
import io.muster.common.tls.TlsRefusal;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Host;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.CertificateProtocol.CertificateName;
import io.muster.member.cluster.CertificateProtocol.Enforced;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// `cert revoke`. It commits the revocation, and then asks each member to confirm it.
record CertRevocation(Host host, V3Options options, CertificateName client, Enforced committed) {

    private enum Confirmation {
        GIVEN,
        UNREACHABLE,
        FAILED
    }

    static ExitCode run(Invocation run) throws CommandFailure {
        CertificateName client = CertVerbs.name(run);
        HolderClient holder = HolderClient.open(run);
        Enforced committed = CertVerbs.post(holder, CertificateProtocol.REVOKE, client, Enforced.class);
        // Afterwards, so that the check can neither delay nor prevent the revocation.
        NameCheck.doubt(holder, client.name()).ifPresent(doubt -> run.host().printError("Warning: " + doubt));
        return new CertRevocation(run.host(), holder.options(), client, committed).confirmAll();
    }

    private ExitCode confirmAll() throws CommandFailure {
        List<Confirmation> results = new ArrayList<>();
        for (MemberInfo member : committed.members()) {
            results.add(member.id() == committed.memberId() ? Confirmation.GIVEN : confirm(member));
        }
        if (results.contains(Confirmation.FAILED)) {
            throw CertVerbs.failure("the revocation is committed, but the members above may still serve "
                    + client.name() + "; stop them, or run etcdctl doctor");
        }
        host.out()
                .print("Revoked the certificates of " + client.name() + "; "
                        + Collections.frequency(results, Confirmation.GIVEN) + " of " + results.size()
                        + " members have closed their connections\n");
        return ExitCode.OK;
    }

    private Confirmation confirm(MemberInfo member) throws CommandFailure {
        var listed = new ClientUrls(committed.members());
        List<String> urls = listed.ownFirst(member).stream()
                .filter(url -> url.startsWith("https://"))
                .toList();
        List<String> errors = new ArrayList<>();
        Confirmation result = Confirmation.UNREACHABLE;
        for (String url : urls) {
            try {
                Enforced enforced = enforce(member, url, listed.attempts(url));
                if (enforced.memberId() != member.id()) {
                    errors.add(url + ": another member responds");
                } else if (enforced.generation() >= committed.generation()) {
                    return Confirmation.GIVEN;
                } else {
                    throw new IOException("its log lacks the revocation");
                }
            } catch (IOException e) {
                errors.add(url + ": " + Reason.of(e));
                // A member that TLS keeps from this command runs, and may still serve others.
                boolean runs =
                        !(e instanceof MemberUnreachable) || TlsRefusal.of(e).isPresent();
                // A failure at a load balancer says nothing about a member that has a URL of its own.
                if (runs && listed.mostSpecific(member).contains(url)) {
                    result = Confirmation.FAILED;
                }
            }
        }
        host.printError("Warning: member " + member.hexId() + " (" + member.name() + ") has not confirmed: "
                + (urls.isEmpty() ? "it advertises no https client URL" : String.join("; ", errors))
                + ". If it is running, it serves " + client.name() + " until it reaches the leader.");
        return result;
    }

    // A balancer chooses a member for each connection.
    private Enforced enforce(MemberInfo member, String url, int attempts) throws IOException, CommandFailure {
        for (int attempt = 1; ; attempt++) {
            Enforced enforced = CertVerbs.post(options, url, CertificateProtocol.ENFORCE, client, Enforced.class);
            if (enforced.memberId() == member.id() || attempt >= attempts) {
                return enforced;
            }
        }
    }
}
