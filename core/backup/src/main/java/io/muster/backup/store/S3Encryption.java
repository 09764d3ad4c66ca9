package io.muster.backup.store;

import io.muster.common.etcd.BackupUrl;
import org.jspecify.annotations.Nullable;

/// The headers for server-side encryption, which a bucket's policy may require of each upload. Null sends no header.
record S3Encryption(@Nullable String algorithm, @Nullable String kmsKeyId) {
    static S3Encryption of(BackupUrl.S3 url) {
        String key = url.options().get("sse-kms-key-id");
        String algorithm = url.options().get("sse");
        return new S3Encryption(algorithm == null && key != null ? "aws:kms" : algorithm, key);
    }
}
