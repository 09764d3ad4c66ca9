package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.common.tls.UnusableTls;
import io.muster.grpc.V2Report;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.EtcdClient;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// An [EtcdClient] with the options of the command line and with [CommandRetries]. Thread-safe.
public final class V3Client implements AutoCloseable {
    private final V3Options options;
    private final List<String> urls = new ArrayList<>();
    private final EtcdClient client;

    V3Client(V3Options options, List<String> endpoints) throws CommandFailure {
        this.options = options;
        List<URI> uris = new ArrayList<>();

        for (String url : endpoints) {
            Endpoint endpoint = options.endpoint(url);
            if (endpoint.secure()) {
                try {
                    var _ = options.contexts().current();
                } catch (UnusableTls e) {
                    throw new CommandFailure(ExitCode.BAD_ARGUMENTS, e.line());
                }
            }
            uris.add(uri(endpoint));
            urls.add(endpoint.url());
        }

        Credentials user = options.credentials();
        var login = user == null ? null : new EtcdAccess.Login(user.user(), user.password());
        this.client = new EtcdClient(new EtcdAccess(uris, options.contexts()::reloaded, login, options.limits()));
        client.prefer(Math.max(0, urls.indexOf(options.responder())));
    }

    /// The URL of the endpoint at which the next call starts.
    public String preferredUrl() {
        return urls.get(client.preferred());
    }

    /// Calls the method that takes this request, within the command timeout.
    public <A extends Message> A call(Message request, Class<A> type) throws CallFailure, InterruptedException {
        return call(request, type, options.commandTimeout());
    }

    public <A extends Message> A call(Message request, Class<A> type, Duration timeout)
            throws CallFailure, InterruptedException {
        A response = retries(request, timeout, true).call(type);
        V2Report.notices(response).forEach(options::warn);
        return response;
    }

    /// Like [#call], but fails at once if the members speak no gRPC, for a caller that can use HTTP instead.
    public <A extends Message> A probe(Message request, Class<A> type) throws CallFailure, InterruptedException {
        return retries(request, options.commandTimeout(), false).call(type);
    }

    /// Opens the stream that takes this request, and sends it.
    public <A extends Message> V3Stream<A> open(Message request, Class<A> type)
            throws CallFailure, InterruptedException {
        return retries(request, options.commandTimeout(), true).open(type);
    }

    /// Like [#open], but fails at once if the members speak no gRPC.
    public <A extends Message> V3Stream<A> probeStream(Message request, Class<A> type)
            throws CallFailure, InterruptedException {
        return retries(request, options.commandTimeout(), false).open(type);
    }

    @Override
    public void close() {
        client.close();
    }

    /// Whether the member reports version 3.4, whose etcdctl has a different output in two places.
    boolean isVersion34() throws InterruptedException {
        try {
            return call(StatusRequest.getDefaultInstance(), StatusResponse.class)
                    .getVersion()
                    .startsWith("3.4.");
        } catch (CallFailure e) {
            return false;
        }
    }

    private CommandRetries retries(Message request, Duration timeout, boolean patient) {
        return new CommandRetries(client, options, urls, request, timeout, patient);
    }

    private static URI uri(Endpoint endpoint) throws CommandFailure {
        String host = endpoint.host().contains(":") ? "[" + endpoint.host() + "]" : endpoint.host();
        try {
            if (Endpoint.isSocket(endpoint.url())) {
                String file = Endpoint.socketFile(endpoint.url());
                return EtcdAccess.socket(file, endpoint.secure(), endpoint.secure() ? host : "localhost");
            }
            return new URI(endpoint.secure() ? "https" : "http", host + ":" + endpoint.port(), null, null, null);
        } catch (URISyntaxException e) {
            throw Invocation.usage(
                    "the endpoint " + endpoint.url() + " has an invalid host; give a name or an address");
        }
    }
}
