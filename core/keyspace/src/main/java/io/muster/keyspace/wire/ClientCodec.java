package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.membership.ClientRecord;
import io.muster.keyspace.membership.IssuedCertificate;
import java.util.ArrayList;
import java.util.List;

/// The encoding of a [ClientChange]. A [ClientRecord] is encoded as the changes that build it.
final class ClientCodec {
    private static final int SET_LIMIT = 1;
    private static final int RECORD_ISSUE = 2;
    private static final int RESERVE = 3;
    private static final int RESERVE_INITIALLY = 4;

    private ClientCodec() {}

    static void write(ByteWriter out, ClientRecord clients) {
        List<ClientChange> changes = new ArrayList<>();
        clients.limits().forEach((name, perSecond) -> changes.add(new ClientChange.SetLimit(name, perSecond)));
        clients.issued().forEach((name, certificate) -> changes.add(new ClientChange.RecordIssue(name, certificate)));
        List<String> reserved = clients.reserved().directories();
        changes.add(
                clients.reserved().settled()
                        ? new ClientChange.ReserveInitially(reserved)
                        : new ClientChange.Reserve(reserved, true));
        out.list(changes, ClientCodec::writeChange);
    }

    static ClientRecord read(ByteReader in) {
        ClientRecord clients = ClientRecord.NONE;
        for (int left = in.size(); left > 0; left--) {
            clients = clients.apply(readChange(in));
        }
        return clients;
    }

    static void writeChange(ByteWriter out, ClientChange change) {
        switch (change) {
            case ClientChange.SetLimit(String name, int perSecond) ->
                out.octet(SET_LIMIT).string(name).number(perSecond);
            case ClientChange.RecordIssue(String name, IssuedCertificate certificate) -> {
                out.octet(RECORD_ISSUE).string(name).string(certificate.issuer());
                out.number(certificate.generation());
                out.instant(certificate.issued()).instant(certificate.expires());
            }
            case ClientChange.Reserve(List<String> directories, boolean closed) ->
                out.octet(RESERVE).list(directories, ByteWriter::string).flag(closed);
            case ClientChange.ReserveInitially(List<String> directories) ->
                out.octet(RESERVE_INITIALLY).list(directories, ByteWriter::string);
        }
    }

    static ClientChange readChange(ByteReader in) {
        int kind = in.octet();
        return switch (kind) {
            case SET_LIMIT -> new ClientChange.SetLimit(in.string(), rate(in));
            case RECORD_ISSUE ->
                new ClientChange.RecordIssue(
                        in.string(), new IssuedCertificate(in.string(), in.number(), in.instant(), in.instant()));
            case RESERVE -> new ClientChange.Reserve(in.list(ByteReader::string), in.flag());
            case RESERVE_INITIALLY -> new ClientChange.ReserveInitially(in.list(ByteReader::string));
            default -> throw in.malformed("has a change of clients of unknown kind " + kind);
        };
    }

    private static int rate(ByteReader in) {
        long rate = in.number();
        if (rate < 0 || rate > Integer.MAX_VALUE) {
            throw in.malformed("has the invalid request limit " + rate);
        }
        return (int) rate;
    }
}
