package io.muster.backup.store;

import com.google.protobuf.ByteString;
import io.muster.common.tls.Digests;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/// One upload, which holds one part in memory. A small object takes a single request.
final class S3Upload extends OutputStream {
    // Some servers require equal parts. S3 allows 10,000 of them.
    private static final int PART_BYTES = 8 << 20;
    private static final int MIN_BYTES_PER_SECOND = 32 << 10;

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final S3Encryption encryption;
    private final ByteString.Output buffer = ByteString.newOutput();
    private final MessageDigest md5 = Digests.md5();
    private final List<CompletedPart> parts = new ArrayList<>();
    private @Nullable String uploadId;

    S3Upload(S3Client s3, String bucket, String key, S3Encryption encryption) {
        this.encryption = encryption;
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
    }

    @Override
    public void write(int octet) {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        for (int done = 0; done < count; ) {
            if (buffer.size() == PART_BYTES) {
                sendPart();
            }
            int taken = Math.min(count - done, PART_BYTES - buffer.size());
            buffer.write(bytes, offset + done, taken);
            md5.update(bytes, offset + done, taken);
            done += taken;
        }
    }

    /// Makes the object appear.
    void complete() {
        if (uploadId == null) {
            s3.putObject(
                    request -> request.bucket(bucket)
                            .key(key)
                            .serverSideEncryption(encryption.algorithm())
                            .ssekmsKeyId(encryption.kmsKeyId())
                            .contentMD5(checksum())
                            .overrideConfiguration(this::limitTime),
                    body());
            return;
        }
        sendPart();
        s3.completeMultipartUpload(
                request -> request.bucket(bucket).key(key).uploadId(uploadId).multipartUpload(all -> all.parts(parts)));
        uploadId = null;
    }

    /// Abandons an upload that is not complete.
    @Override
    public void close() {
        if (uploadId != null) {
            s3.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(uploadId));
        }
    }

    private void sendPart() {
        if (uploadId == null) {
            uploadId = s3.createMultipartUpload(request -> request.bucket(bucket)
                            .key(key)
                            .serverSideEncryption(encryption.algorithm())
                            .ssekmsKeyId(encryption.kmsKeyId()))
                    .uploadId();
        }
        int number = parts.size() + 1;
        String tag = s3.uploadPart(
                        request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .contentMD5(checksum())
                                .overrideConfiguration(this::limitTime),
                        body())
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        buffer.reset();
    }

    // A socket has no timeout for writes.
    private void limitTime(AwsRequestOverrideConfiguration.Builder request) {
        request.apiCallAttemptTimeout(S3Store.RESPONSE_TIMEOUT.plusSeconds(buffer.size() / MIN_BYTES_PER_SECOND));
    }

    private String checksum() {
        return Base64.getEncoder().encodeToString(md5.digest());
    }

    private RequestBody body() {
        ByteString bytes = buffer.toByteString();
        return RequestBody.fromContentProvider(bytes::newInput, bytes.size(), "application/octet-stream");
    }
}
