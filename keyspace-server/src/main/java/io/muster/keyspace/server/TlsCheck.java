package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.RevocationList;
import io.muster.http.tls.SelfSigned;
import io.muster.http.tls.TlsSettings;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.Directories;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The validation of all TLS files that a start would read. It writes nothing, logs nothing and binds no port.
///
/// @param faults the reasons why a start would be refused
/// @param warnings what a start would log in addition to the warnings about flags
record TlsCheck(Set<String> faults, Set<String> warnings) {
    static TlsCheck of(ServerConfig config) {
        TlsCheck check = new TlsCheck(new LinkedHashSet<>(), new LinkedHashSet<>());
        try {
            check.run(config, TlsPolicy.expected(config));
        } catch (UnusableDataDir e) {
            check.faults.add(String.valueOf(e.getMessage()));
        }
        return check;
    }

    private void run(ServerConfig config, TlsPolicy policy) {
        TlsSettings clients = config.tls().clients();
        TlsSettings peers = config.tls().peers();
        warnings.addAll(policy.warnings());
        config.tls().secret().ifPresent(secret -> attempt(secret.settings().file()::load));
        listener(clients, config.addresses().listenOutside(), ServerTlsSetup.fixtures(config, "client"));
        listener(peers, policy.peerUrls(), ServerTlsSetup.fixtures(config, "peer"));
        if (!peers.selfSigned()) {
            files(peers.outgoing());
            crl(peers.rules().crl());
        }
        if (ServerTlsSetup.forwardsWithClientFiles(policy)) {
            files(clients.outgoing());
            crl(clients.rules().crl());
        }
        if (config.source() instanceof ClusterSource.Token token) {
            files(token.etcd().tls());
        }
        if (faults.isEmpty()) {
            attempt(() -> ServerTlsSetup.peerCertificateWarning(policy).ifPresent(warnings::add));
        }
    }

    private void listener(TlsSettings settings, List<ServerUrl> urls, Path fixtures) {
        if (TlsPolicy.isSecure(urls)) {
            files(settings.files());
            crl(settings.rules().crl());
            if (settings.selfSigned()) {
                attempt(() -> SelfSigned.existing(fixtures).ifPresentOrElse(this::files, () -> writable(fixtures)));
            }
        }
    }

    private void writable(Path fixtures) {
        try {
            Directories.checkWritable(fixtures);
        } catch (IOException e) {
            faults.add("cannot make a self-signed certificate in " + fixtures + ": " + Reason.of(e));
        }
    }

    private void files(@Nullable TlsFiles files) {
        if (files != null) {
            attempt(() -> warnings.addAll(files.check()));
        }
    }

    private void crl(@Nullable RevocationList crl) {
        if (crl != null) {
            attempt(crl::load);
        }
    }

    private interface Step {
        void run() throws UnusableTls;
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (UnusableTls e) {
            faults.add(ServerTlsSetup.refusal(e));
        }
    }
}
