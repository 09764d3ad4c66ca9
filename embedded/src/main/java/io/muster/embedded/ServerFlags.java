package io.muster.embedded;

import io.muster.common.admission.StoreDescriptors;
import io.muster.common.tls.TlsFiles;
import io.muster.embedded.ClusterDirectory.Seat;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientLimits;
import io.muster.keyspace.server.config.ServerConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A user's flags for a member, by name.
record ServerFlags(Map<String, String> values) {
    static final ServerFlags NONE = new ServerFlags(Map.of());

    private static final Pattern FLAG = Pattern.compile("--?([a-z][a-zA-Z0-9-]*)(?:=(.*))?", Pattern.DOTALL);
    private static final Pattern RESERVED =
            Pattern.compile("name|(data|wal)-dir|config|config-file|listen-peer-urls|initial-advertise-peer-urls"
                    + "|advertise-client-urls|initial-cluster(-state)?|discovery.*|proxy|join|force-new-cluster"
                    // their names with --compat=0.4
                    + "|[cdns]|[cs]l|(peer-)?(bind-)?addr|peers(-file)?");
    // etcd 0.4's older names, such as clientCert, would bypass the TLS checks.
    private static final Pattern DEPRECATED = Pattern.compile("(?!experimental-gRPC-addr$).*[A-Z].*");
    private static final Pattern PROXY_ONLY = Pattern.compile("client-(cert|key)-file");
    private static final Pattern BOOLEAN = Pattern.compile("(peer-)?(auto-tls|client-cert-auth)");
    private static final Pattern NEEDS_TLS = Pattern.compile(
            "(peer-)?(client-cert-auth|(trusted-)?ca-file|(client-)?crl-file|(client-)?cert-allowed-.*|client-(cert|key)-file)");
    private static final Pattern NEEDS_ANY_TLS = Pattern.compile("cipher-suites|tls-(min|max)-version");

    // For a member's log, listeners, selectors and peers, and the connections that it is rejecting.
    private static final int MEMBER_DESCRIPTORS = 100;
    private static final int MIN_CONNECTIONS = 16;

    static ServerFlags parse(String... flags) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String flag : flags) {
            Matcher parts = FLAG.matcher(flag);
            if (!parts.matches()) {
                throw new IllegalArgumentException("'" + flag + "' is not a flag; write --name=value as one string");
            }
            if (RESERVED.matcher(parts.group(1)).matches()) {
                throw new IllegalArgumentException(
                        "'" + flag
                                + "' conflicts with how the builder forms the cluster; use members(), directory() or --listen-client-urls instead");
            }
            if (DEPRECATED.matcher(parts.group(1)).matches()) {
                throw new IllegalArgumentException("'" + flag
                        + "' is unknown or deprecated; use the flag's current name, in lower case with hyphens");
            }
            if (PROXY_ONLY.matcher(parts.group(1)).matches()) {
                throw new IllegalArgumentException("'" + flag + "' applies only to a proxy; remove it");
            }
            values.put(parts.group(1), Objects.requireNonNullElse(parts.group(2), "true"));
        }
        return new ServerFlags(values);
    }

    /// These flags, overridden by later ones.
    ServerFlags and(ServerFlags later) {
        Map<String, String> both = new LinkedHashMap<>(values);
        both.putAll(later.values);
        return new ServerFlags(both);
    }

    ServerFlags withCertificate(TlsFiles files) {
        if (hasTls("")) {
            throw new IllegalArgumentException("tls() conflicts with --cert-file and --auto-tls; use only one of them");
        }
        if (isSet("self-signed-cert-validity") && !generatesPeerCertificate()) {
            throw new IllegalArgumentException(
                    "--self-signed-cert-validity does not apply to tls(); remove it, or use --auto-tls instead");
        }
        return and(parse("--cert-file=" + files.certificate(), "--key-file=" + files.key()));
    }

    String peerScheme() {
        return scheme("peer-");
    }

    /// The complete configuration. The environment's `ETCD_*` variables are meant for other servers.
    ///
    /// @param descriptors the process's limit of file descriptors
    ServerConfig config(Seat seat, List<Seat> all, long descriptors) {
        values.keySet().forEach(this::requireTlsFor);
        checkClientCertificates("");
        checkClientCertificates("peer-");
        checkClientUrls("listen-client-urls");
        checkClientUrls("listen-client-http-urls");
        Map<String, String> line = new LinkedHashMap<>(values);
        // The server reads 0 as its own default.
        if (line.getOrDefault("max-connections", "0").matches("0+")) {
            line.put("max-connections", Integer.toString(connectionShare(descriptors, all.size())));
        }
        line.put("name", seat.name());
        line.put("data-dir", seat.dataDir().toString());
        line.put(
                "advertise-client-urls",
                line.computeIfAbsent(
                        "listen-client-urls", _ -> url(scheme(""), seat.ports().clientPort())));
        line.put("listen-peer-urls", peerUrl(seat));
        line.put("initial-advertise-peer-urls", peerUrl(seat));
        line.put(
                "initial-cluster",
                all.stream().map(each -> each.name() + "=" + peerUrl(each)).collect(Collectors.joining(",")));
        try {
            return ServerConfig.parse(
                    line.entrySet().stream()
                            .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                            .toList(),
                    Map.of());
        } catch (StartFailure e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    // A server assumes that it has the process to itself. The host keeps half, as its clients need descriptors too.
    private static int connectionShare(long descriptors, int members) {
        long left = descriptors / members - MEMBER_DESCRIPTORS - StoreDescriptors.reserved();
        return Math.clamp(left / 2, MIN_CONNECTIONS, ClientLimits.DEFAULT.connections());
    }

    private void requireTlsFor(String name) {
        String side = name.startsWith("peer-") ? "peer-" : "";
        boolean needsTls = NEEDS_TLS.matcher(name).matches()
                || (NEEDS_ANY_TLS.matcher(name).matches() && !hasTls("peer-"));
        if (needsTls && isSet(name) && !hasTls(side)) {
            throw new IllegalArgumentException(
                    "--" + name + " has no effect without TLS; set --" + side + "cert-file and --" + side + "key-file");
        }
        // Such members neither present a certificate when they connect, nor verify one.
        if (needsTls && isSet(name) && !side.isEmpty() && generatesPeerCertificate()) {
            throw new IllegalArgumentException(
                    "--" + name + " conflicts with --peer-auto-tls; set --peer-cert-file and --peer-key-file instead");
        }
    }

    // The server only warns, and the host may have no logging backend.
    private void checkClientCertificates(String side) {
        String ca = side + "trusted-ca-file";
        String auth = side + "client-cert-auth";
        if (isSet(ca) && !values.containsKey(auth) && !isSet(side + "ca-file")) {
            throw new IllegalArgumentException(
                    "--" + ca + " alone may admit clients without a certificate; set --" + auth);
        }
        if (isSet(auth) && !isSet(ca) && !isSet(side + "ca-file")) {
            throw new IllegalArgumentException(
                    "--" + auth + " alone admits certificates of any public CA; set --" + ca);
        }
    }

    private void checkClientUrls(String name) {
        String urls = values.get(name);
        if (urls == null) {
            return;
        }
        for (String url : urls.split(",", -1)) {
            if (url.strip().matches("|.*:[+-]?0+/?")) {
                throw new IllegalArgumentException(
                        "'--" + name + "=" + urls + "' needs a fixed port; remove the flag to get a free one");
            }
            if (hasTls("") && !url.strip().matches("(https|unixs)://.*")) {
                throw new IllegalArgumentException(
                        "'--" + name + "=" + urls + "' would serve clients without TLS; use https URLs");
            }
        }
    }

    private String peerUrl(Seat seat) {
        return url(peerScheme(), seat.ports().peerPort());
    }

    private String scheme(String side) {
        return hasTls(side) ? "https" : "http";
    }

    private boolean hasTls(String side) {
        return isSet(side + "cert-file") || isSet(side + "key-file") || isSet(side + "auto-tls");
    }

    private boolean generatesPeerCertificate() {
        return isSet("peer-auto-tls") && !isSet("peer-cert-file");
    }

    private boolean isSet(String name) {
        String value = values.getOrDefault(name, "");
        return !value.isEmpty() && !(BOOLEAN.matcher(name).matches() && value.matches("(?i)0|f|false"));
    }

    private static String url(String scheme, int port) {
        return scheme + "://" + PortLease.HOST + ":" + port;
    }
}
