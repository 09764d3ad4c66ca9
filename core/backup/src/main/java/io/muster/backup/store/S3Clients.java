package io.muster.backup.store;

import io.muster.http.client.ProxyRules;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;

/// The client of a store. While its region is only a guess, each failure asks the instance's metadata again, because
/// that service may come up after the member. Thread-safe.
final class S3Clients implements AutoCloseable {
    // Outside EC2, a lookup may take seconds to time out.
    private static final int PAUSE_IN_LOOKUPS = 10;

    private final S3Settings settings;
    private final S3Credentials credentials;
    private final ProxyRules proxies;
    // Another thread may still use the first client, so it stays open until the store closes.
    private final S3Client first;
    private final AtomicBoolean guessed;
    private volatile S3Client current;
    private volatile long nextLookupNanos = System.nanoTime();

    S3Clients(S3Settings settings, S3Credentials credentials, ProxyRules proxies) throws IOException {
        this.settings = settings;
        this.credentials = credentials;
        this.proxies = proxies;
        Optional<String> region = settings.region().or(this::lookUpRegion);
        this.guessed = new AtomicBoolean(region.isEmpty());
        this.first = settings.connect(region, credentials, proxies);
        this.current = first;
    }

    S3Client get() {
        return current;
    }

    void afterFailure() throws IOException {
        Optional<String> region =
                guessed.get() && System.nanoTime() - nextLookupNanos >= 0 ? lookUpRegion() : Optional.empty();
        if (region.isPresent() && guessed.getAndSet(false)) {
            current = settings.connect(region, credentials, proxies);
        }
    }

    private Optional<String> lookUpRegion() {
        long began = System.nanoTime();
        Optional<String> region = settings.instanceRegion();
        nextLookupNanos = began + PAUSE_IN_LOOKUPS * (System.nanoTime() - began);
        return region;
    }

    @Override
    public void close() {
        Stream.of(first, current).distinct().forEach(S3Client::close);
    }
}
