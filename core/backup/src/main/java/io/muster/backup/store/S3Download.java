package io.muster.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// The bytes of one object. After a broken connection, it requests the rest by range.
final class S3Download extends InputStream {
    private static final int PARTIAL_CONTENT = 206;

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final ReadRetries retries;
    private final ReadRetries.Attempts attempts;
    private @Nullable ResponseInputStream<GetObjectResponse> body;
    private @Nullable GetObjectResponse first;
    private long position;
    // The readers of encrypted objects would take a failure of the network for damage.
    private @Nullable IOException failure;

    /// Sends the first request.
    S3Download(S3Client s3, String bucket, String key, ReadRetries retries) throws IOException {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
        this.retries = retries;
        this.attempts = retries.of(key);
        while (body == null) {
            try {
                body = request();
            } catch (SdkException e) {
                if (!attempts.repeatAfter(e)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int count) throws IOException {
        if (count == 0) {
            return 0;
        }
        while (failure == null) {
            try {
                return readOnce(bytes, offset, count);
            } catch (IOException | SdkException e) {
                close();
                if (failure == null && !attempts.repeatAfter(e)) {
                    failure = new IOException("cannot read the object " + key + ": " + S3Store.describe(e), e);
                }
            }
        }
        throw failure;
    }

    /// Throws the failure that has ended the download, if there is one.
    void requireUnbroken() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        ResponseInputStream<GetObjectResponse> open = body;
        body = null;
        if (open != null && position == size()) {
            open.close();
        } else if (open != null) {
            // Closing would download the rest.
            open.abort();
        }
    }

    private int readOnce(byte[] bytes, int offset, int count) throws IOException {
        if (position == size()) {
            return -1;
        }
        if (body == null) {
            body = request();
            GetObjectResponse response = body.response();
            if (!Objects.equals(response.eTag(), Objects.requireNonNull(first).eTag())) {
                failure = new IOException("the object " + key + " was replaced during its download; try again");
                throw failure;
            }
            if (response.sdkHttpResponse().statusCode() != PARTIAL_CONTENT) {
                body.skipNBytes(position);
            }
        }
        int read = body.read(bytes, offset, count);
        if (read < 0 && size() >= 0) {
            throw new EOFException("the connection ended after " + position + " of " + size() + " bytes");
        }
        position += Math.max(read, 0);
        attempts.progressed();
        return read;
    }

    private ResponseInputStream<GetObjectResponse> request() {
        var response = s3.getObject(request -> request.bucket(bucket)
                .key(key)
                .range(position == 0 ? null : "bytes=" + position + "-")
                .overrideConfiguration(limits -> limits.apiCallAttemptTimeout(S3Store.RESPONSE_TIMEOUT)));
        first = first == null ? response.response() : first;
        retries.reached();
        return response;
    }

    // Negative if the server has not stated it.
    private long size() {
        return Objects.requireNonNullElse(Objects.requireNonNull(first).contentLength(), -1L);
    }
}
