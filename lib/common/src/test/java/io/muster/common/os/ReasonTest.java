package io.muster.common.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class ReasonTest {
    @Test
    void noClassIsNamed() {
        SSLHandshakeException unknown = new SSLHandshakeException(
                "PKIX path building failed: sun.security.provider.certpath.SunCertPathBuilderException: unable to find");
        unknown.initCause(new CertPathBuilderException("unable to find valid certification path"));

        assertEquals("d/lock: permission denied", Reason.of(new AccessDeniedException("d/lock")));
        assertEquals("d: no such file or directory", Reason.of(new UncheckedIOException(new NoSuchFileException("d"))));
        assertEquals(
                "d: Device or resource busy", Reason.of(new FileSystemException("d", "e", "Device or resource busy")));
        assertEquals("f: No space left on device", Reason.of(Path.of("f"), new IOException("No space left on device")));
        assertEquals("h: no such host", Reason.of(new UnknownHostException("h")));
        assertEquals("certificate signed by unknown authority", Reason.of(unknown));
        assertEquals("closed channel", Reason.of(new ClosedChannelException()));
        assertEquals("Connection refused", Reason.of(new IOException("java.net.ConnectException: Connection refused")));
        assertEquals("etcd.example.com is down", Reason.of(new IOException("etcd.example.com is down")));
    }
}
