package io.muster.api.v2;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.muster.api.clients.CallerLookup;
import io.muster.api.clients.RequestTrail;
import io.muster.api.clients.Senders;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.server.Exchange;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Survey;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.traffic.Sender;
import io.muster.traffic.audit.Audit;
import io.muster.traffic.audit.AuditEvent;
import io.muster.traffic.audit.AuditResult;
import io.muster.traffic.audit.KeyUse;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Audits the routes of an HTTP port. Every request but a GET or HEAD counts as a change unless its route is listed
/// here, so a new route is audited without doing anything. A line never has a query string, a header or a response.
///
/// @param keys the v2 keys at present
public record HttpAudit(Audit audit, Supplier<Survey> keys) {
    // These use POST only to send a question.
    private static final Set<String> QUESTIONS = Set.of(
            "/muster/cert/generations",
            "/muster/cert/list",
            "/muster/secret/cut-off",
            "/muster/join/plan",
            "/muster/join/auto/plan",
            "/muster/roster",
            "/muster/secret/members",
            "/muster/secret/report",
            "/muster/secret/poll");

    // The only fields of a JSON body that are logged, in lower case. They name what is administered.
    private static final Set<String> FIELDS = Set.of(
            "name",
            "user",
            "role",
            "roles",
            "grant",
            "revoke",
            "read",
            "write",
            "id",
            "peerurls",
            "replaces",
            "machine",
            "dryrun",
            "level",
            "stage",
            "activesize",
            "persecond",
            "step",
            "directories");
    private static final int SCANNED_BYTES = 8 << 10;
    private static final JsonFactory JSON = new JsonFactory();

    /// The audit of a port that deletes no v2 keys.
    public static HttpAudit withoutKeys(Audit audit) {
        return new HttpAudit(audit, RequestTrail.NO_KEYS);
    }

    /// Follows a request from the choice of its route to its end.
    public void begin(Exchange exchange) {
        Route route = exchange.route();
        // These routes call v3 methods, which are audited like those of gRPC.
        if (!audit.isOn() || route.audience() == Audience.V3_USERS) {
            return;
        }
        Request request = exchange.request();
        String method = request.getMethod();
        boolean hasKey = route.audience() == Audience.KEY_USERS && route.path().endsWith("/*");
        // A closed connection no longer has an address.
        Sender client = Senders.of(request);
        RequestTrail trail = new RequestTrail(
                audit,
                method + " " + (hasKey ? route.path().substring(0, route.path().length() - 2) : exchange.path()),
                () -> client.as(CallerLookup.userOf(exchange)),
                keys);
        boolean read = isRead(method, route);
        if (hasKey) {
            String action = read ? KeyUse.READ : method.equals("DELETE") ? KeyUse.DELETE : KeyUse.PUT;
            trail.concerns(action, Key.of(exchange.rest()), false);
        }
        trail.attachTo(request);
        Request.addCompletionListener(request, failure -> end(exchange, trail, read, failure));
    }

    /// Logs a request that is denied before it has a route.
    void deny(Request request, String path, String reason) {
        if (audit.isOn()) {
            AuditEvent event = new AuditEvent("", request.getMethod() + " " + path, false);
            audit.record(event.ended(Senders.of(request), AuditResult.DENIED, reason));
        }
    }

    // A snapshot changes nothing, but hands out all data.
    private static boolean isRead(String method, Route route) {
        return (method.equals("GET") || method.equals("HEAD"))
                ? !route.path().equals(SnapshotApi.PATH)
                : QUESTIONS.contains(route.path());
    }

    private void end(Exchange exchange, RequestTrail trail, boolean read, @Nullable Throwable failure) {
        Route route = exchange.route();
        int status = exchange.response().getStatus();
        // Before a caller is identified, 429 is the response to too many wrong passwords.
        boolean guessed = status == 429 && exchange.caller() == null && route.audience() != Audience.ANYONE;
        AuditResult result;
        if (status == 401 || status == 403 || guessed) {
            result = AuditResult.DENIED;
        } else if (status >= 400 && status < 500) {
            result = AuditResult.FAILED;
        } else {
            result = status >= 500 || failure != null ? AuditResult.UNKNOWN : AuditResult.OK;
        }
        if (result != AuditResult.DENIED && (read ? !isWanted(route) : status >= 400 && isFallback(route))) {
            return;
        }

        String authorization = exchange.request().getHeaders().get(HttpHeader.AUTHORIZATION);
        if (result == AuditResult.DENIED
                && authorization != null
                && CallerLookup.userOf(exchange).isEmpty()) {
            BasicCredentials.of(authorization).ifPresent(shown -> trail.detail(AuditEvent.CLAIMED_USER, shown.name()));
        }
        if (route.body().format() == Body.Format.JSON) {
            describe(exchange.body(), trail);
        }
        // Anybody can send these, such as a logout or a request that ends before its caller is identified.
        boolean open = (route.audience() == Audience.ANYONE || route.audience() == Audience.ANYONE_IDENTIFIED)
                && !(result == AuditResult.OK && route.path().equals(CertificateProtocol.RENEW));
        boolean unproven = open || (result == AuditResult.UNKNOWN && exchange.caller() == null);
        trail.end(
                read,
                unproven,
                result,
                status >= 400 ? "HTTP " + status : failure != null ? "the response was not sent" : "");
    }

    // Health checks, metrics and the polls of proxies would bury the reads of data.
    private boolean isWanted(Route read) {
        return audit.logsReads() && (read.audience() == Audience.KEY_USERS || read.audience() == Audience.ADMIN);
    }

    // The routes that respond to unknown paths and methods.
    private static boolean isFallback(Route route) {
        return route.method().equals(Route.ANY_METHOD) && route.audience() == Audience.ANYONE;
    }

    private static void describe(byte[] body, RequestTrail trail) {
        try (JsonParser json = JSON.createParser(body, 0, Math.min(body.length, SCANNED_BYTES))) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                String path = token.isScalarValue() ? path(json.getParsingContext()) : "";
                String field = path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
                if (FIELDS.contains(field) && token != JsonToken.VALUE_NULL && !path.startsWith("plan.members")) {
                    boolean isId =
                            token == JsonToken.VALUE_NUMBER_INT && (field.equals("id") || field.equals("replaces"));
                    trail.detail(
                            path,
                            isId ? Long.toHexString(json.getBigIntegerValue().longValue()) : json.getText());
                }
            }
        } catch (IOException _) {
            // The fields before a fault are all that can be named.
        }
    }

    // The names of the enclosing fields, such as `grant.kv.write`.
    private static String path(JsonStreamContext context) {
        String path = "";
        for (JsonStreamContext at = context; at != null; at = at.getParent()) {
            if (at.getCurrentName() != null) {
                path = at.getCurrentName() + (path.isEmpty() ? "" : "." + path);
            }
        }
        return path;
    }
}
