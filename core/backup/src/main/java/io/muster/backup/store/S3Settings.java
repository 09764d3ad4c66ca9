package io.muster.backup.store;

import io.muster.common.etcd.BackupUrl;
import io.muster.common.os.Reason;
import io.muster.common.tls.Pem;
import io.muster.common.tls.SystemAuthorities;
import io.muster.common.tls.UnusableTls;
import io.muster.http.client.Authority;
import io.muster.http.client.ProxyRules;
import io.muster.http.client.UrlLogin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// How to reach a bucket. Each setting comes from the URL, or else from a variable, or else from the AWS profile.
record S3Settings(Optional<URI> endpoint, Optional<String> region, boolean pathStyle) {
    static S3Settings of(BackupUrl.S3 url) throws IOException {
        Map<String, String> env = System.getenv();
        Map<String, String> profile = profile();
        Optional<String> endpoint = first(
                url.options().get("endpoint"),
                env.get("AWS_ENDPOINT_URL_S3"),
                env.get("AWS_ENDPOINT_URL"),
                profile.get("s3.endpoint_url"),
                profile.get("endpoint_url"));
        if (endpoint.isPresent() && !BackupUrl.isEndpoint(endpoint.get())) {
            throw new IOException("the S3 endpoint " + endpoint.get().replaceFirst("//.*@", "//***@")
                    + " does not have the form https://HOST:PORT");
        }
        return new S3Settings(
                endpoint.map(URI::create),
                first(
                        url.options().get("region"),
                        env.get("AWS_REGION"),
                        env.get("AWS_DEFAULT_REGION"),
                        profile.get("region")),
                first(url.options().get("path-style"))
                        .map(Boolean::parseBoolean)
                        .orElse(endpoint.isPresent()));
    }

    boolean isAws() {
        return endpoint.map(uri -> uri.getAuthority().matches(".*\\.amazonaws\\.com(\\.cn)?(:443)?"))
                .orElse(true);
    }

    /// The last step of the SDK's chain for the region. Empty outside EC2, and for an endpoint that needs no region or
    /// is not AWS's.
    Optional<String> instanceRegion() {
        boolean usEast1 = endpoint.map(URI::getHost)
                .filter(host -> host.endsWith("s3.amazonaws.com") || host.contains("us-east-1"))
                .isPresent();
        if (!isAws() || usEast1) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InstanceProfileRegionProvider().getRegion().id());
        } catch (SdkException e) {
            return Optional.empty();
        }
    }

    /// @param region empty for us-east-1, from which AWS redirects
    S3Client connect(Optional<String> region, S3Credentials credentials, ProxyRules proxies) throws IOException {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(S3Connections.builder(trustManagers(), proxies))
                .credentialsProvider(credentials)
                .region(region.map(Region::of).orElse(Region.US_EAST_1))
                .crossRegionAccessEnabled(endpoint.isEmpty())
                .forcePathStyle(pathStyle)
                // Many servers know neither trailing checksums nor chunks. Uploads have a Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> {
                    s3.chunkedEncodingEnabled(false);
                    // Such a proxy may close the connection to ask, which would break an upload that is under way.
                    if (proxyAsksForEachRequest(proxies)) {
                        s3.expectContinueThresholdInBytes(0L);
                    }
                });
        endpoint.ifPresent(builder::endpointOverride);
        return builder.build();
    }

    // With TLS, a proxy asks for its password only when it opens the tunnel.
    private boolean proxyAsksForEachRequest(ProxyRules proxies) {
        return endpoint.filter(uri -> !Authority.isSecure(uri))
                .flatMap(Authority::of)
                .map(server -> proxies.to(false, server.host(), server.port(false)))
                .flatMap(UrlLogin::of)
                .isPresent();
    }

    static TrustManager[] trustManagers() throws IOException {
        Optional<Path> caBundle = first(
                        System.getenv("AWS_CA_BUNDLE"), profile().get("ca_bundle"))
                .map(Path::of);
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (X509Certificate ca :
                    caBundle.isPresent() ? Pem.certificates(caBundle.get()) : SystemAuthorities.of(System.getenv())) {
                trusted.setCertificateEntry("ca" + trusted.size(), ca);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted.size() == 0 ? null : trusted);
            return factory.getTrustManagers();
        } catch (UnusableTls | GeneralSecurityException e) {
            throw new IOException("cannot load the CAs for S3: " + Reason.of(e), e);
        }
    }

    private static Map<String, String> profile() throws IOException {
        try {
            ProfileFile files = ProfileFile.defaultProfileFile();
            Map<String, String> values = new HashMap<>();
            files.profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                    .ifPresent(found -> values.putAll(found.properties()));
            files.getSection("services", values.getOrDefault("services", ""))
                    .ifPresent(found -> values.putAll(found.properties()));
            return values;
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new IOException(
                    ProfileFileLocation.credentialsFilePath() + " or " + ProfileFileLocation.configurationFilePath()
                            + " is not an AWS profile file in UTF-8 without a byte order mark: " + Reason.of(e),
                    e);
        }
    }

    private static Optional<String> first(@Nullable String... values) {
        for (String value : values) {
            if (value != null && !value.isBlank()) {
                return Optional.of(value.strip());
            }
        }
        return Optional.empty();
    }
}
