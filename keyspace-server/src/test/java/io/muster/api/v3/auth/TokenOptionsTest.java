package io.muster.api.v3.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.auth0.jwt.JWT;
import com.auth0.jwt.exceptions.SignatureVerificationException;
import io.muster.host.process.StartFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenOptionsTest {
    @TempDir
    private static Path dir;

    @BeforeAll
    static void writeAllKeys() throws Exception {
        for (String kind : List.of("RSA", "secp256r1", "secp384r1", "secp521r1", "Ed25519")) {
            writeKeys(Files.createDirectory(dir.resolve(kind)), kind);
        }
        Files.writeString(dir.resolve("empty"), "");
    }

    /// Writes the files `public` and `private`.
    static void writeKeys(Path to, String kind) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(kind.startsWith("secp") ? "EC" : kind);
        if (kind.startsWith("secp")) {
            generator.initialize(new ECGenParameterSpec(kind));
        } else if (kind.equals("RSA")) {
            generator.initialize(2048);
        }
        KeyPair pair = generator.generateKeyPair();
        Files.writeString(
                to.resolve("public"), pem("PUBLIC KEY", pair.getPublic().getEncoded()));
        Files.writeString(
                to.resolve("private"), pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
    }

    @ParameterizedTest
    @CsvSource({
        "RS256,RSA",
        "RS384,RSA",
        "RS512,RSA",
        "PS256,RSA",
        "PS384,RSA",
        "PS512,RSA",
        "ES256,secp256r1",
        "ES384,secp384r1",
        "ES512,secp521r1",
        "EdDSA,Ed25519"
    })
    void publicKeyVerifiesWhatThePrivateKeySigns(String method, String kind) {
        String verifying = "jwt,sign-method=" + method + ",pub-key=@" + kind + "/public";
        String signing =
                (kind.equals("Ed25519") ? verifying : "jwt,sign-method=" + method) + ",priv-key=@" + kind + "/private";
        String token =
                JWT.create().withClaim("username", "a").sign(keys(signing).algorithm());
        String other =
                JWT.create().withClaim("username", "b").sign(keys(signing).algorithm());
        String forged = other.substring(0, other.lastIndexOf('.')) + token.substring(token.lastIndexOf('.'));

        assertFalse(keys(verifying).signs());
        for (String options : List.of(verifying, signing)) {
            var verifier = JWT.require(keys(options).algorithm()).build();
            assertEquals(method, verifier.verify(token).getAlgorithm());
            assertThrows(SignatureVerificationException.class, () -> verifier.verify(forged));
        }
    }

    @Test
    void publicKeyMayBeInPkcs1() throws IOException {
        byte[] x509 = Base64.getMimeDecoder()
                .decode(Files.readString(dir.resolve("RSA/public")).replaceAll("-----.*-----", ""));
        Files.writeString(dir.resolve("pkcs1"), pem("RSA PUBLIC KEY", Arrays.copyOfRange(x509, 24, x509.length)));
        assertTrue(keys("jwt,sign-method=RS256,pub-key=@pkcs1,priv-key=@RSA/private")
                .signs());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "oauth                                                  | use simple or jwt",
                "jwt,ttl                                                | NAME=VALUE",
                "jwt,ttl=1m,ttl=2m                                      | repeated",
                "jwt,tll=1m                                             | \"tll\" is unknown",
                "jwt,ttl=5                                              | such as 10m",
                "jwt,sign-method=none                                   | sign-method=none is unknown",
                "jwt,sign-method=RS256                                  | add priv-key=FILE",
                "jwt,sign-method=HS256,priv-key=@empty                  | has no secret",
                "jwt,sign-method=RS256,pub-key=@missing                 | there is no file",
                "jwt,sign-method=RS256,pub-key=@RSA/private             | holds no public key",
                "jwt,sign-method=ES256,pub-key=@secp384r1/public        | or sign-method=ES384",
                "jwt,sign-method=EdDSA,priv-key=@Ed25519/private        | openssl pkey -pubout",
                "jwt,sign-method=RS256,pub-key=@RSA/public,priv-key=@secp256r1/private | does not belong"
            })
    void badOptionsPreventTheStartWithARemedy(String options, String message) {
        String refusal = String.valueOf(
                assertThrows(StartFailure.class, () -> AuthCalls.settings("--auth-token=" + paths(options)))
                        .getMessage());
        assertTrue(refusal.contains("--auth-token is invalid") && refusal.contains(message), refusal);
    }

    private static JwtKeys keys(String options) {
        return ((TokenOptions.JwtType) TokenOptions.read(paths(options))).keys();
    }

    private static String paths(String options) {
        return options.replace("@", dir + "/");
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN %s-----\r\n%s\r\n-----END %s-----"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content), label);
    }
}
