package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.etcdctl.v3.V3Command;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.wire.MessageJson;
import io.muster.member.cluster.CertificateProtocol.CertificateName;
import io.muster.member.cluster.JoinProtocol;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The group `cert`, and what its commands share.
public final class CertVerbs {
    static final String READ_ONLY = "it is a read-only proxy; give --endpoints a member or a writable proxy";

    private CertVerbs() {}

    // Method references would load the other commands for every v3 line.
    public static V3Command group() {
        return V3Command.group(
                "cert",
                "issue, list, renew and revoke client certificates of a cluster secret",
                V3Command.leaf(
                                "issue",
                                "write ca.pem, cert.pem and key.pem for a client",
                                "<name> --out <directory>",
                                CertIssue.FLAGS,
                                CertIssue::run)
                        .printingText(),
                V3Command.leaf(
                                "list",
                                "show each name's latest certificate: name, secret, issued, expires, state",
                                "",
                                List.of(),
                                run -> CertList.run(run))
                        .printing(Format.SIMPLE, Format.TABLE, Format.JSON),
                V3Command.leaf(
                                "renew",
                                "replace a valid certificate and its key; needs no secret",
                                "<directory>",
                                List.of(),
                                run -> CertRenewal.run(run))
                        .printingText(),
                V3Command.leaf(
                                "revoke",
                                "invalidate all certificates with a name, and disconnect their clients",
                                "<name>",
                                List.of(),
                                run -> CertRevocation.run(run))
                        .printingText());
    }

    static CertificateName name(Invocation run) throws CommandFailure {
        run.expect(1, 1, "this command takes one argument, the client's name");
        String name = run.words().getFirst();
        if (!ClusterSecret.redact(name).equals(name)) {
            throw Invocation.usage(
                    "the name is a cluster secret; give the client's name, and the secret with --cluster-secret-file");
        }
        if (!CertifiedClient.User.isName(name)) {
            throw Invocation.usage("invalid name " + GoText.quote(name) + "; " + CertifiedClient.User.NAME_RULE);
        }
        return new CertificateName(name);
    }

    private static byte[] json(Record request) {
        return JoinProtocol.write(request).getBytes(StandardCharsets.UTF_8);
    }

    /// Sends a request to one `https` URL.
    ///
    /// @throws IOException also for a refusal
    static <R extends Record> R post(V3Options options, String url, String path, Record request, Class<R> type)
            throws IOException, CommandFailure {
        Endpoint endpoint = options.endpoint(url);
        if (!endpoint.secure()) {
            throw new IOException("it has no TLS; use an https URL");
        }
        HttpResponse response =
                options.cluster(List.of(url), null).askOne(endpoint, HttpRequest.json("POST", path, json(request)));
        if (response.status() == 501 && response.body().length == 0) {
            throw new IOException(READ_ONLY);
        }
        if (response.status() != 200) {
            throw new IOException(MessageJson.read(response.body())
                    .orElseGet(() -> "HTTP status " + response.status() + " "
                            + GoText.quote(new String(response.body(), StandardCharsets.UTF_8).strip())));
        }
        return JoinProtocol.read(response.body(), type);
    }

    /// Sends a request to any member.
    static <R extends Record> R post(HolderClient holder, String path, Record request, Class<R> type)
            throws CommandFailure {
        try {
            return JoinProtocol.read(holder.post(path, json(request)), type);
        } catch (IOException _) {
            throw failure("the response to " + path + " is malformed; use the etcdctl of the members' release");
        }
    }

    static CommandFailure failure(String message) {
        return Invocation.failure(ExitCode.BAD_ARGUMENTS, message);
    }
}
