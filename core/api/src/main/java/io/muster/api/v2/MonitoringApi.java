package io.muster.api.v2;

import io.javalin.http.Context;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.common.admission.Audience;
import io.muster.common.bytes.MetricsText;
import io.muster.host.process.ProcessMeters;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.member.MemberStores;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;

/// The API for monitoring: `/metrics` and `/debug/vars`. Source: `admin_guide.md` of etcd 2.3.
final class MonitoringApi {

    private final MemberStores member;
    private final Authenticator authenticator;
    private final PrometheusMeterRegistry meters;
    private final RebootLockMeters locks;

    MonitoringApi(
            MemberStores member, Authenticator authenticator, InstantSource clock, PrometheusMeterRegistry meters) {
        this.member = member;
        this.authenticator = authenticator;
        this.meters = meters;
        this.locks = new RebootLockMeters(member, clock, meters);
        new StoreMeters(member::counts).bindTo(meters);
        new ProcessMeters().bindTo(meters);
        ProcessMeters.bindEtcdNames(meters);
    }

    void addTo(Routes routes) {
        addMetricsTo(routes);
        routes.serve("/debug/vars", "GET", Audience.ANYONE_IDENTIFIED, this::variables);
    }

    void addMetricsTo(Routes routes) {
        routes.serve("/metrics", "GET", Audience.ANYONE, this::metrics);
    }

    private void metrics(Context context) {
        locks.update();
        context.status(200)
                .contentType(MetricsText.CONTENT_TYPE)
                .result(MetricsText.withGoNumbers(meters.scrape(MetricsText.CONTENT_TYPE)));
    }

    private void variables(Context context) {
        Map<String, Object> variables = new LinkedHashMap<>();
        Exchange exchange = Exchange.of(context);
        if (!member.isPartial() && authenticator.isAdmin(exchange)) {
            // The command line may contain a discovery token, which monitoring does not need.
            variables.put("cmdline", DebugVars.commandLine());
        }
        variables.put("file_descriptor_limit", DebugVars.fileDescriptorLimit());
        variables.put("memstats", DebugVars.memory());
        variables.put("raft.status", DebugVars.raft(member.id(), member.status(), member.progress()));
        context.json(variables);
    }
}
