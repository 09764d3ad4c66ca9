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
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import io.muster.keyspace.wire.MessageJson;
import io.muster.member.cluster.RotationProtocol;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;

/// The connection of a command that holds the cluster secret. It uses only TLS, and follows no redirect with a body.
public final class HolderClient {
    private final V3Options options;
    // By member ID. Release 0.3.0 checks the ID only in reports, so its steps go where it last reported.
    private final Map<Long, String> reachedAt = new HashMap<>();

    private record Reply(String url, HttpResponse response) {}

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
        return post(memberUrls(), _ -> 1, path, json).response().body();
    }

    /// The same for one member, at each of its https client URLs until it responds.
    ///
    /// @param path a route of [RotationProtocol], which other members refuse
    public byte[] post(MemberInfo member, ClientUrls urls, String path, byte[] json) throws CommandFailure {
        List<String> secure = secure(urls.ownFirst(member)).stream()
                .sorted(Comparator.comparing(url -> !url.equals(reachedAt.get(member.id()))))
                .toList();
        if (secure.isEmpty()) {
            throw failure("member " + member.hexId()
                    + " advertises no https client URL; start it with the cluster secret, or remove it");
        }
        Reply reply = post(secure, urls::attempts, path + "?" + RotationProtocol.MEMBER + "=" + member.hexId(), json);
        reachedAt.put(member.id(), reply.url());
        return reply.response().body();
    }

    private Reply post(List<String> urls, ToIntFunction<String> attempts, String path, byte[] json)
            throws CommandFailure {
        List<String> errors = new ArrayList<>();
        HttpRequest request = HttpRequest.json("POST", path, json);
        for (String url : urls) {
            try {
                HttpResponse response = ask(url, request);
                // A balancer chooses a member for each connection.
                for (int left = attempts.applyAsInt(url) - 1; left > 0 && isMisdirected(response); left--) {
                    response = ask(url, request);
                }
                if (response.status() == 200) {
                    return new Reply(url, response);
                }
                errors.add(url + ": " + MessageJson.read(response.body()).orElse("HTTP status " + response.status()));
                // Only a conflict is a member's decision. Other refusals may come from a proxy behind a balancer.
                if (response.status() == 409 && !isMisdirected(response)) {
                    break;
                }
            } catch (IOException e) {
                errors.add(url + ": " + Reason.of(e));
            }
        }
        throw failure(String.join("; ", errors));
    }

    private static boolean isMisdirected(HttpResponse response) {
        return response.status() == 421
                || (response.status() == 409
                        && MessageJson.read(response.body()).orElse("").startsWith(RotationProtocol.MISDIRECTED));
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
