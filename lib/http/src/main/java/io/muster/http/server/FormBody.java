package io.muster.http.server;

import io.muster.common.bytes.Utf8;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The form in the body of a request.
///
/// @param fields urlencoded; empty when the body is anything else
/// @param fault the error in the content type, in etcd's words
public record FormBody(String fields, Optional<String> fault) {
    /// A body without a form.
    public static final FormBody NONE = new FormBody("", Optional.empty());

    private static final String FORM = "application/x-www-form-urlencoded";

    /// Bodies of other types, including multipart, and bodies without a type count as empty.
    public static FormBody of(@Nullable String contentType, byte[] body) {
        if (contentType == null || contentType.isEmpty()) {
            return NONE;
        }
        // Nearly every write has exactly this type, and parsing it is a measurable part of the request.
        if (contentType.equals(FORM)) {
            return new FormBody(Utf8.decode(body), Optional.empty());
        }
        MediaType media = MediaType.parse(contentType);
        return new FormBody(media.type().equals(FORM) ? Utf8.decode(body) : "", media.fault());
    }
}
