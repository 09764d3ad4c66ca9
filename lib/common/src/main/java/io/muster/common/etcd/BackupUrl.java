package io.muster.common.etcd;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The value of `--backup-url`. Its `toString` names the place in messages.
public sealed interface BackupUrl {
    /// A path that is absolute, or relative to the working directory.
    record Directory(String path) implements BackupUrl {
        @Override
        public String toString() {
            return path;
        }
    }

    /// A place in a bucket.
    ///
    /// @param prefix empty, or ends with a slash
    /// @param options those of the URL's query
    record S3(String bucket, String prefix, Map<String, String> options) implements BackupUrl {
        @Override
        public String toString() {
            return "s3://" + bucket + "/" + prefix;
        }
    }

    /// Parses a value.
    ///
    /// @throws IllegalArgumentException with a problem that follows the flag's name, and quotes no credentials
    static BackupUrl parse(String text) {
        if (text.matches("file:/(//)?[^/].*")) {
            return new Directory(text.replaceFirst("file:/+", "/"));
        }
        if (text.matches("[^\\x00]+") && !text.matches("[A-Za-z][A-Za-z0-9+.-]*:.*")) {
            return new Directory(text);
        }
        if (text.contains("@")) {
            throw new IllegalArgumentException(
                    "must not contain credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a credentials file");
        }
        List<String> parts = List.of(text.split("\\?", 2));
        Matcher place = Pattern.compile("(?i)s3://([\\w.-]+)((?:/[^/]+)*+)/*").matcher(parts.getFirst());
        if (!place.matches() || place.group(2).matches(".*/\\.\\.?(/.*)?")) {
            throw new IllegalArgumentException("cannot be " + parts.getFirst()
                    + "; use a directory, s3://BUCKET/PREFIX or s3://BUCKET/PREFIX?endpoint=URL");
        }
        return new S3(
                place.group(1),
                (place.group(2) + "/").substring(1),
                parts.size() == 1 ? Map.of() : options(parts.getLast()));
    }

    /// Whether a text can be the URL of an S3 server.
    static boolean isEndpoint(String text) {
        return text.matches("https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:[0-9]{1,5})?(/[\\w./-]*)?");
    }

    private static Map<String, String> options(String query) {
        Map<String, String> options = new TreeMap<>();
        for (String option : query.split("&", -1)) {
            String name = option.replaceFirst("=.*", "");
            String value = option.replaceFirst("[^=]*=?", "")
                    .replaceAll("(?i)%3A", ":")
                    .replaceAll("(?i)%2F", "/");
            boolean valid =
                    switch (name) {
                        case "endpoint" -> isEndpoint(value);
                        case "region" -> value.matches("[A-Za-z0-9-]+");
                        case "path-style" -> value.matches("true|false");
                        case "sse" -> value.matches("AES256|aws:kms(:dsse)?");
                        case "sse-kms-key-id" -> value.matches("[\\w:/-]+");
                        default ->
                            throw new IllegalArgumentException("has no option \"" + name
                                    + "\"; use endpoint, region, path-style, sse or sse-kms-key-id");
                    };
            if (!valid || options.put(name, value) != null) {
                throw new IllegalArgumentException("cannot have " + option
                        + "; give endpoint=https://HOST:PORT, region=NAME, path-style=false, sse=AES256 or sse=aws:kms, and"
                        + " sse-kms-key-id=KEY at most once each");
            }
        }
        if ("AES256".equals(options.get("sse")) && options.containsKey("sse-kms-key-id")) {
            throw new IllegalArgumentException("cannot have sse-kms-key-id with sse=AES256; use sse=aws:kms");
        }
        return Map.copyOf(options);
    }
}
