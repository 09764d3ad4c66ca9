package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.JsonWriter;
import io.muster.common.cluster.Feature;
import io.muster.common.tls.CertificateExpiry;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Printer;
import io.muster.etcdctl.v3.TerminalTable;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.CertificateProtocol.CertificateList;
import io.muster.member.cluster.CertificateProtocol.ListQuery;
import io.muster.member.cluster.CertificateProtocol.ListedCertificate;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// `cert list`.
final class CertList {
    private static final List<String> HEADS = List.of("NAME", "SECRET", "ISSUED", "EXPIRES", "STATE");
    private static final String REVOKED = "revoked";
    private static final String GAPS =
            "Note: only the latest certificate of each name is listed; earlier ones may still"
                    + " be valid. One from etcdctl 0.3.0, or from before cluster version "
                    + Feature.CLIENT_RECORD.version()
                    + ", is missing unless it is in use or has been renewed.";

    /// A line of the list.
    ///
    /// @param certificate null for a revoked name that has no entry
    private record Row(String name, @Nullable ListedCertificate certificate, String state) {
        List<String> cells() {
            return certificate == null
                    ? List.of(name, "-", "-", "-", state)
                    : List.of(
                            name, certificate.secret(), time(certificate.issued()), time(certificate.expires()), state);
        }

        void writeTo(JsonWriter json) {
            json.open().member("name", name);
            if (certificate != null) {
                json.member("secret", certificate.secret())
                        .member("issued", time(certificate.issued()))
                        .member("expires", time(certificate.expires()));
            }
            json.member("state", state).close();
        }

        private static String time(long epochSecond) {
            return Instant.ofEpochSecond(epochSecond).toString();
        }
    }

    private CertList() {}

    static ExitCode run(Invocation run) throws CommandFailure {
        run.expect(0, 0, "cert list takes no arguments");
        CertificateList list = fetch(HolderClient.open(run), true, "cert list");
        SortedMap<String, Row> byName = new TreeMap<>();
        list.generations().keySet().forEach(name -> byName.put(name, new Row(name, null, REVOKED)));
        list.certificates().forEach(each -> byName.put(each.name(), new Row(each.name(), each, state(each, list))));
        List<Row> rows = List.copyOf(byName.values());
        if (run.printer().format() == Printer.Format.SIMPLE && TerminalTable.isWanted()) {
            run.printer()
                    .line(TerminalTable.of(
                            HEADS,
                            HEADS.size(),
                            rows.stream()
                                    .map(row -> new TerminalTable.Row(row.cells(), ""))
                                    .toList()));
        } else {
            run.printer()
                    .rows(
                            HEADS,
                            rows.stream().map(Row::cells).toList(),
                            json -> json.open()
                                    .member("certificates", rows, (out, row) -> row.writeTo(out))
                                    .member("warnings", list.gaps(), JsonWriter::string)
                                    .close(),
                            () -> {});
        }
        run.printer().warn(GAPS);
        list.gaps().forEach(gap -> run.printer().warn("Warning: " + gap));
        return ExitCode.OK;
    }

    static CertificateList fetch(HolderClient holder, boolean inUse) throws CommandFailure {
        return CertVerbs.post(holder, CertificateProtocol.LIST, new ListQuery(inUse), CertificateList.class);
    }

    /// The same, with a failure that names what needs the list.
    static CertificateList fetch(HolderClient holder, boolean inUse, String purpose) throws CommandFailure {
        try {
            return fetch(holder, inUse);
        } catch (CommandFailure e) {
            throw CertVerbs.failure("cannot use " + purpose + ": " + reason(e));
        }
    }

    /// Why a request for the list has failed, for use inside a message.
    static String reason(CommandFailure failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("^Error: +", "")
                .replace("HTTP status 404", "its release keeps no list of certificates; upgrade all members")
                .strip();
    }

    private static String state(ListedCertificate certificate, CertificateList list) {
        if (certificate.generation() < list.generations().getOrDefault(certificate.name(), 0L)) {
            return REVOKED;
        }
        if (!list.secrets().contains(certificate.secret())) {
            return "from a dropped secret";
        }
        if (certificate.expires() < list.now()) {
            return "expired";
        }
        var expiry = new CertificateExpiry(
                certificate.name(),
                CertificateExpiry.Position.LEAF,
                certificate.expires(),
                certificate.expires() - certificate.issued());
        return expiry.isDue(Instant.ofEpochSecond(list.now())) ? "expires soon" : "valid";
    }
}
