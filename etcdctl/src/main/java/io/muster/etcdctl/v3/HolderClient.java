package io.muster.etcdctl.v3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.os.Reason;
import io.muster.common.secret.SecretFile;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import io.muster.keyspace.wire.MessageJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The connection of a command that holds the cluster secret. It uses only TLS, and follows no redirect with a body.
public final class HolderClient {
    private final V3Options options;

    private HolderClient(V3Options options) {
        this.options = options;
    }

    /// Reads the secret of `--cluster-secret-file`, or else the machine's. Connects to nothing yet.
    public static HolderClient open(Invocation run) throws CommandFailure {
        return new HolderClient(V3Options.withSecret(run.line(), run.host()));
    }

    /// The loaded secret file. Each request uses its current content.
    public SecretFile secret() {
        return Objects.requireNonNull(options.tls().secret());
    }

    public V3Options options() {
        return options;
    }

    /// The members, as one of them knows them.
    public List<MemberInfo> members() throws CommandFailure, InterruptedException {
        List<String> urls = memberUrls();
        try {
            HttpResponse response = options.cluster(urls, null).ask(HttpRequest.get("/v2/members"));
            if (response.status() == 200) {
                return MembersJson.read(response.body());
            }
        } catch (ClusterUnavailable e) {
            throw failure(e.asSingleLine().lines());
        } catch (MalformedBytesException e) {
            throw failure("the member list is malformed: " + e.getMessage());
        }
        try (V3Client client = new V3Client(options, urls)) {
            return MembershipCommands.infos(
                    client.call(MemberListRequest.getDefaultInstance(), MemberListResponse.class)
                            .getMembersList());
        } catch (CallFailure e) {
            throw e.asFailure();
        }
    }

    /// Posts JSON to any member, and returns the body of a response with status 200. The request may be repeated.
    public byte[] post(String path, byte[] json) throws CommandFailure {
        return post(memberUrls(), path, json);
    }

    /// The same for one member, which must have an https client URL.
    public byte[] post(MemberInfo member, String path, byte[] json) throws CommandFailure {
        return post(secure(member.clientUrls()), path, json);
    }

    private byte[] post(List<String> urls, String path, byte[] json) throws CommandFailure {
        List<String> errors = new ArrayList<>();
        for (String url : urls) {
            try {
                HttpResponse response = ask(url, HttpRequest.json("POST", path, json));
                if (response.status() == 200) {
                    return response.body();
                }
                errors.add(url + ": " + MessageJson.read(response.body()).orElse("HTTP status " + response.status()));
                if (response.status() < 500 && response.status() != 421) {
                    break;
                }
            } catch (IOException e) {
                errors.add(url + ": " + Reason.of(e));
            }
        }
        throw failure(String.join("; ", errors));
    }

    // A proxy does not forward the routes for holders, so the members behind it take its place.
    private List<String> memberUrls() throws CommandFailure {
        List<String> urls = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (String url : options.endpoints()) {
            try {
                HttpResponse response = ask(url, HttpRequest.get("/v2/config/local/proxy"));
                List<String> found = response.header(Diagnosis.PROXY_HEADER).isEmpty()
                        ? List.of(url)
                        : secure(strings(response.body()));
                if (found.isEmpty()) {
                    errors.add("the proxy at " + url
                            + " reaches no member over https; give the members' client URLs with --endpoints");
                }
                urls.addAll(found);
            } catch (IOException e) {
                errors.add(url + ": " + Reason.of(e));
            }
        }
        if (urls.isEmpty()) {
            throw failure(String.join("; ", errors));
        }
        return urls;
    }

    private HttpResponse ask(String url, HttpRequest request) throws IOException, CommandFailure {
        options.debug(request.method() + " " + url + request.target());
        return options.cluster(List.of(url), null).askOne(options.endpoint(url), request);
    }

    private static List<String> strings(byte[] json) throws IOException {
        List<String> strings = new ArrayList<>();
        try (JsonParser parser = new JsonFactory().createParser(json)) {
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.VALUE_STRING)) {
                    strings.add(parser.getText());
                }
            }
        }
        return strings;
    }

    private static List<String> secure(List<String> urls) {
        return urls.stream().filter(url -> url.startsWith("https://")).toList();
    }

    private static CommandFailure failure(String message) {
        return Invocation.failure(ExitCode.BAD_ARGUMENTS, message);
    }
}
