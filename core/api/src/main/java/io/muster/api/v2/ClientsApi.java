package io.muster.api.v2;

import io.muster.api.clients.ClientSurvey;
import io.muster.common.admission.Audience;
import io.muster.http.server.Routes;
import io.muster.traffic.inventory.ClientJson;
import io.muster.traffic.inventory.ClusterClients;

/// The route of `etcdctl clients`. It shows the start of keys, so it is for administrators.
record ClientsApi(ClientSurvey survey) {
    void addTo(Routes routes) {
        routes.serve(
                ClusterClients.PATH,
                "GET",
                Audience.ADMIN,
                context -> Routes.respondWhen(
                        context,
                        survey.cluster().thenApply(ClientJson::write),
                        json -> context.status(200).contentType(Routes.JSON).result(json)));
    }
}
