package io.muster.backup.store;

import io.muster.common.etcd.BackupUrl;
import io.muster.common.os.Reason;
import io.muster.http.client.ProxyRules;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/// Objects below a prefix of an S3 bucket.
record S3Store(S3Clients clients, S3Credentials credentials, BackupUrl.S3 url, ReadRetries retries)
        implements ObjectStore {
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);

    // S3 only tells when an upload began.
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    static ObjectStore open(BackupUrl.S3 url, ProxyRules proxies, ReadRetries retries) throws IOException {
        S3Settings settings = S3Settings.of(url);
        S3Credentials credentials = new S3Credentials(settings.isAws());
        return new S3Store(new S3Clients(settings, credentials, proxies), credentials, url, retries);
    }

    @Override
    public void put(String name, SnapshotContent content) throws IOException {
        call("write", () -> {
            try (S3Upload upload =
                    new S3Upload(clients.get(), url.bucket(), url.prefix() + name, S3Encryption.of(url))) {
                content.writeTo(upload);
                upload.complete();
            }
        });
    }

    @Override
    public void get(String name, Reader reader) throws IOException {
        call("read", () -> {
            try (S3Download in = new S3Download(clients.get(), url.bucket(), url.prefix() + name, retries)) {
                try {
                    reader.read(in);
                } finally {
                    in.requireUnbroken();
                }
            } catch (AwsServiceException e) {
                if (e instanceof InvalidObjectStateException) {
                    throw UnreadableObject.archived(name);
                }
                if (meansMissing(e, name)) {
                    throw new NoSuchFileException(url + name);
                }
                if (e.statusCode() == 403) {
                    throw UnreadableObject.refused(name, explain(e));
                }
                throw e;
            }
        });
    }

    @Override
    public void list(String folder, String after, String before, Visitor visitor) throws IOException {
        String prefix = url.prefix() + folder;
        call("list", () -> {
            var request = listing(prefix).startAfter(prefix + after);
            ListObjectsV2Response page;
            do {
                page = page(request);
                for (S3Object object : page.contents()) {
                    String name = object.key().substring(prefix.length());
                    if (name.compareTo(before) >= 0) {
                        return;
                    }
                    if (name.compareTo(after) > 0) {
                        visitor.visit(name, object.size());
                    }
                }
            } while (continues(request, page));
        });
    }

    @Override
    public List<String> first(String folder, String after, int count) throws IOException {
        String prefix = url.prefix() + folder;
        List<String> names = new ArrayList<>();
        call("list", () -> {
            var request = listing(prefix).startAfter(prefix + after).maxKeys(count);
            ListObjectsV2Response page;
            do {
                page = page(request);
                page.contents().stream()
                        .map(object -> object.key().substring(prefix.length()))
                        .filter(name -> name.compareTo(after) > 0)
                        .limit(count - names.size())
                        .forEach(names::add);
            } while (names.size() < count && continues(request, page));
        });
        return names;
    }

    @Override
    public List<String> folders() throws IOException {
        List<String> names = new ArrayList<>();
        call("list", () -> {
            var request = listing(url.prefix()).delimiter("/");
            ListObjectsV2Response page;
            do {
                page = page(request);
                page.commonPrefixes()
                        .forEach(folder -> names.add(
                                folder.prefix().substring(url.prefix().length()).replace("/", "")));
            } while (continues(request, page));
        });
        return names;
    }

    @Override
    public void delete(String name) throws IOException {
        call("delete", () -> {
            try {
                clients.get()
                        .deleteObject(request -> request.bucket(url.bucket()).key(url.prefix() + name));
            } catch (AwsServiceException e) {
                // Unlike AWS, some servers report a missing key.
                if (!meansMissing(e, name)) {
                    throw e;
                }
            }
        });
    }

    @Override
    public void discardUnfinished(String folder, Instant now, Instant superseded) throws IOException {
        call("list or abort unfinished", () -> {
            for (MultipartUpload upload : clients.get()
                    .listMultipartUploadsPaginator(
                            request -> request.bucket(url.bucket()).prefix(url.prefix() + folder))
                    .uploads()) {
                if (began(upload)
                        .orElse(now)
                        .isBefore(Collections.max(List.of(superseded, now.minus(ABANDONED_AFTER))))) {
                    clients.get().abortMultipartUpload(request -> request.bucket(url.bucket())
                            .key(upload.key())
                            .uploadId(upload.uploadId()));
                }
            }
        });
    }

    @Override
    public void close() {
        clients.close();
    }

    // With a policy for one prefix, a server may give 403 for a missing key. Only a listing tells that from a refusal.
    private boolean meansMissing(AwsServiceException failure, String name) throws IOException {
        String key = url.prefix() + name;
        return failure instanceof NoSuchKeyException
                || (failure.statusCode() == 403
                        && page(listing(key).maxKeys(1)).contents().stream()
                                .noneMatch(object -> object.key().equals(key)));
    }

    private ListObjectsV2Request.Builder listing(String prefix) {
        return ListObjectsV2Request.builder()
                .bucket(url.bucket())
                .prefix(prefix)
                .overrideConfiguration(limits -> limits.apiCallAttemptTimeout(RESPONSE_TIMEOUT));
    }

    private ListObjectsV2Response page(ListObjectsV2Request.Builder request) throws IOException {
        ReadRetries.Attempts attempts = retries.of("the list of objects");
        while (true) {
            try {
                ListObjectsV2Response page = clients.get().listObjectsV2(request.build());
                attempts.progressed();
                return page;
            } catch (SdkException e) {
                if (!attempts.repeatAfter(e)) {
                    throw e;
                }
            }
        }
    }

    // Some servers refuse start-after beside a token, and some give no token with a truncated page.
    private boolean continues(ListObjectsV2Request.Builder request, ListObjectsV2Response page) throws IOException {
        String token = Objects.requireNonNullElse(page.nextContinuationToken(), "");
        if (!Objects.requireNonNullElse(page.isTruncated(), !token.isEmpty())) {
            return false;
        }
        ListObjectsV2Request last = request.build();
        if (token.isEmpty()) {
            // The character 0 follows the slash, so it skips all keys in a folder.
            Stream.concat(
                            page.contents().stream().map(S3Object::key),
                            page.commonPrefixes().stream()
                                    .map(folder -> folder.prefix().replaceFirst("/$", "0")))
                    .max(Comparator.naturalOrder())
                    .ifPresent(key -> request.continuationToken(null).startAfter(key));
        } else {
            request.continuationToken(token).startAfter(null);
        }
        if (request.build().equalsBySdkFields(last)) {
            throw new IOException("cannot list objects in the bucket " + url.bucket()
                    + ": the server says that the listing is incomplete, but does not continue it");
        }
        return true;
    }

    // SeaweedFS dates only the parts.
    private Optional<Instant> began(MultipartUpload upload) {
        return Optional.ofNullable(upload.initiated()).or(() -> clients
                .get()
                .listParts(request -> request.bucket(url.bucket())
                        .key(upload.key())
                        .uploadId(upload.uploadId())
                        .maxParts(1))
                .parts()
                .stream()
                .findFirst()
                .map(part -> part.lastModified()));
    }

    private interface Requests {
        void send() throws IOException;
    }

    private void call(String verb, Requests requests) throws IOException {
        try {
            requests.send();
        } catch (SdkException e) {
            clients.afterFailure();
            throw new IOException("cannot " + verb + " objects in the bucket " + url.bucket() + ": " + explain(e), e);
        }
    }

    private String explain(SdkException failure) {
        int status = failure instanceof AwsServiceException refusal ? refusal.statusCode() : 0;
        // An expired token is status 400.
        if (status > 0 && status < 404) {
            credentials.reload();
        }
        return status == 403
                ? "the credentials are wrong or lack the permission (" + describe(failure) + ")"
                : describe(failure);
    }

    /// The reason of a failed request, on one line.
    static String describe(Exception failure) {
        if (!(failure instanceof AwsServiceException refusal) || refusal.awsErrorDetails() == null) {
            return Reason.of(failure.getCause() instanceof IOException cause ? cause : failure)
                    .replaceFirst(" \\(SDK Attempt.*", "");
        }
        if (refusal.statusCode() == 407) {
            return "HTTP 407, the proxy wants a valid user and password; put them in https_proxy or http_proxy, as in"
                    + " http://USER:PASSWORD@HOST:PORT";
        }
        AwsErrorDetails details = refusal.awsErrorDetails();
        return "HTTP " + refusal.statusCode()
                + Stream.of(details.errorCode(), details.errorMessage())
                        .filter(Objects::nonNull)
                        .map(part -> ", " + part.replaceAll("\\p{Cntrl}", " "))
                        .collect(Collectors.joining());
    }
}
