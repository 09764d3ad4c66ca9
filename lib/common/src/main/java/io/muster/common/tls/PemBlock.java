package io.muster.common.tls;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// A block of a PEM file, which may contain several, with remarks between them.
///
/// @param label the kind of its content, such as `CERTIFICATE`
/// @param text the text between its first and last line
public record PemBlock(String label, String text) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([^-\\r\\n]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/\\s]*+[=\\s]*+");

    /// All blocks of a file, with any line endings.
    public static List<PemBlock> of(byte[] file) {
        return BLOCK.matcher(new String(file, charset(file)))
                .results()
                .map(block -> new PemBlock(block.group(1), block.group(2)))
                .toList();
    }

    /// The text of a file outside its blocks.
    public static String outside(byte[] file) {
        return BLOCK.matcher(new String(file, charset(file))).replaceAll("\n");
    }

    /// Whether the text has neither headers nor parts of another block.
    public boolean isPlainBase64() {
        return BASE64.matcher(text).matches();
    }

    /// The content in its binary form.
    ///
    /// @throws IllegalArgumentException when the block is incomplete
    public byte[] content() {
        return Base64.getMimeDecoder().decode(text);
    }

    /// Whether the content is encrypted with a password.
    boolean isEncrypted() {
        return label.startsWith("ENCRYPTED ") || text.contains("ENCRYPTED");
    }

    private static Charset charset(byte[] file) {
        boolean wide = file.length > 1 && (file[0] & 0xff) + (file[1] & 0xff) == 0xfe + 0xff;
        return wide ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1;
    }
}
