package io.muster.member.peer;

import io.muster.common.os.Reason;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The requests of a [PeerSearch], over peer HTTP.
final class AddressCalls {
    static final String PATH = "/muster/addresses";
    static final int MAX_BYTES = 1 << 17;

    // Longer than the client's limit for a connection, so that dropped packets are not taken for a hang.
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final SideCalls clients;

    /// @param clients shares its HTTP client
    AddressCalls(SideCalls clients) {
        this.clients = clients;
    }

    static byte[] encode(AddressReport report) throws IOException {
        return PeerFigures.Json.MAPPER.writeValueAsBytes(report);
    }

    /// @throws IOException when it is malformed
    static AddressReport decode(byte[] json) throws IOException {
        AddressReport report = PeerFigures.Json.MAPPER.readValue(json, AddressReport.class);
        if (report == null || report.process() == 0) {
            throw new IOException("the report names no process");
        }
        return report;
    }

    /// See [PeerSearch.Transport#exchange].
    CompletableFuture<AddressReply> exchange(String url, AddressReport own) {
        return CompletableFuture.supplyAsync(() -> send(url, own), Thread::startVirtualThread)
                .exceptionally(fault -> new AddressReply.Unclear(fault.toString()));
    }

    private AddressReply send(String url, AddressReport own) {
        try {
            return ask(clients.client(), url, own);
        } catch (RequestFailure e) {
            PeerProbe probe = PeerProbe.failed(url, e);
            if (probe.isForeign()) {
                return new AddressReply.Foreign(e.reason());
            }
            return probe.mayRun() ? new AddressReply.Unclear(e.reason()) : new AddressReply.Absent();
        } catch (IOException | IllegalArgumentException e) {
            return new AddressReply.Unclear(Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new AddressReply.Unclear("the request was interrupted");
        }
    }

    // The first request works with every release, and keeps the report from servers of other clusters.
    private static AddressReply ask(WebClient http, String url, AddressReport own)
            throws IOException, InterruptedException {
        RunningCluster there = RunningCluster.ask(http, url, TIMEOUT);
        if (there.clusterId() != own.clusterId()) {
            return new AddressReply.Absent();
        }
        String body = new String(encode(own), StandardCharsets.UTF_8);
        WebResponse<byte[]> response = http.send(
                WebRequest.of("PUT", URI.create(url + PATH), "application/json", body)
                        .within(TIMEOUT),
                MAX_BYTES);
        if (response.status() == 200) {
            return new AddressReply.Found(decode(response.body()));
        }
        return response.status() == 404 && there.memberId() != 0
                ? new AddressReply.Found(ofEarlierRelease(there))
                : new AddressReply.Unclear("a member of this cluster responds with status " + response.status());
    }

    private static AddressReport ofEarlierRelease(RunningCluster there) {
        List<AddressReport.Listing> members = there.members().stream()
                .map(member -> new AddressReport.Listing(member.id(), member.peerUrls()))
                .toList();
        return new AddressReport(
                there.clusterId(),
                0,
                there.memberId(),
                0,
                0,
                AddressReport.Stage.SETTLED,
                List.of(),
                List.of(),
                members,
                List.of(),
                null);
    }
}
