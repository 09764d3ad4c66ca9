package io.muster.common.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupFlagsTest {
    @ParameterizedTest
    @CsvSource({
        "s3://b, s3://b/",
        "s3://b/, s3://b/",
        "s3://b/x y/z/, s3://b/x y/z/",
        "s3://b/x?region=auto, s3://b/x/",
        "file:///mnt/a, /mnt/a",
        "/mnt/a@b:c, /mnt/a@b:c"
    })
    void namesThePlace(String text, String place) {
        assertEquals(place, BackupUrl.parse(text).toString());
    }

    @Test
    void readsAnEncodedEndpoint() {
        assertEquals(
                new BackupUrl.S3("b", "", Map.of("endpoint", "https://s3.example:9000")),
                BackupUrl.parse("s3://b?endpoint=https%3A%2F%2Fs3.example%3A9000"));
    }

    @ParameterizedTest
    @CsvSource({
        "backup-url, gs://b/x, cannot be gs://b/x",
        "backup-url, s3:/b, cannot be s3:/b",
        "backup-url, s3://b/../x, cannot be",
        "backup-url, b/x, relative path b/x",
        "backup-url, s3://id:hid/den@b/x, must not contain credentials",
        "backup-url, s3://b?secret=hidden, has no option",
        "backup-url, s3://b?endpoint=host:9000, endpoint=host:9000",
        "backup-max-lag, 10, cannot be 10",
        "backup-max-lag, 2h, cannot be 2h",
        "backup-retention, 7, cannot be 7",
        "backup-retention, -1h, cannot be -1h",
        "backup-restore-after, 9s, cannot be 9s",
        "backup-restore-after, true, cannot be true",
        "backup-start-empty, true, cannot be true",
        "backup-start-empty, '00000000000000ab-80000000000000cd-1,', cannot be"
    })
    void refusesWithoutQuotingSecrets(String flag, String value, String problem) {
        String fault = BackupFlags.fault(flag, value, true).orElseThrow();
        assertTrue(fault.contains(problem) && fault.contains("; ") && !fault.contains("hid"), fault);
    }

    @ParameterizedTest
    @CsvSource({
        "20s, true, true, '', '', ''",
        "0, false, false, '', always, ''",
        "10m, false, true, '', '', needs a cluster secret",
        "10m, true, false, '', '', use a discovery token",
        "10m, true, true, '', always, contradicts",
        "19s, true, true, '', '', use 20s or more",
        "10m, true, true, 1h, '', use 7200s or more"
    })
    void automaticRestoreNeedsOtherSettings(
            String value, boolean secret, boolean heals, String lag, String startEmpty, String problem) {
        String fault = BackupFlags.restoreConflict(value, new BackupFlags.Others(secret, heals, lag, startEmpty))
                .orElse("");
        assertTrue(problem.isEmpty() ? fault.isEmpty() : fault.contains(problem), fault);
    }
}
