package io.muster.bench.fuzz;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The form of a request on the wire. Some forms are equivalent, and some make the body meaningless.
enum RequestForm {
    PLAIN(RequestForm.FORM),
    OLD_VERSION(RequestForm.FORM),
    CHUNKED(RequestForm.FORM),
    EXPECT_CONTINUE(RequestForm.FORM),
    TYPE_WITH_CHARSET(RequestForm.FORM + "; charset=utf-8"),
    TYPE_IN_CAPITALS("Application/X-WWW-Form-URLEncoded"),
    TYPE_WITH_BAD_PARAMETER(RequestForm.FORM + "; charset"),
    NO_TYPE(""),
    TYPE_WITHOUT_NAME("; charset=utf-8"),
    UNKNOWN_TYPE("nonsense"),
    PLAIN_TEXT("text/plain"),
    JSON("application/json"),
    MULTIPART("multipart/form-data; boundary=" + RequestForm.BOUNDARY),
    MULTIPART_WITHOUT_BOUNDARY("multipart/form-data");

    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String BOUNDARY = "frontier";

    private final String type;

    RequestForm(String type) {
        this.type = type;
    }

    /// The content type of the body; empty when it is not sent.
    Optional<String> type() {
        return type.isEmpty() ? Optional.empty() : Optional.of(type);
    }

    /// The request line and the headers of a request in this form.
    String head(Step.Request request, String host) {
        String version = this == OLD_VERSION ? "HTTP/1.0" : "HTTP/1.1";
        String head = request.method() + " " + request.line() + " " + version + "\r\nHost: " + host + "\r\n";
        if (request.form().isEmpty()) {
            return head + "\r\n";
        }
        return head
                + (type.isEmpty() ? "" : "Content-Type: " + type + "\r\n")
                + (this == CHUNKED
                        ? "Transfer-Encoding: chunked"
                        : "Content-Length: " + body(request.form()).length())
                + (this == EXPECT_CONTINUE ? "\r\nExpect: 100-continue" : "")
                + "\r\n\r\n";
    }

    /// The body with urlencoded fields.
    String body(String form) {
        return switch (this) {
            case MULTIPART, MULTIPART_WITHOUT_BOUNDARY ->
                Stream.of(form.split("&", -1)).map(RequestForm::part).collect(Collectors.joining()) + "--" + BOUNDARY
                        + "--\r\n";
            default -> form;
        };
    }

    /// The body as it is sent, in two chunks if this form has chunks.
    String framedBody(String form) {
        int half = (form.length() + 1) / 2;
        return this == CHUNKED
                ? chunk(form.substring(0, half)) + chunk(form.substring(half)) + "0\r\n\r\n"
                : body(form);
    }

    private static String chunk(String text) {
        return text.isEmpty() ? "" : Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
    }

    private static String part(String field) {
        String[] words = field.split("=", 2);
        return "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=\"" + words[0] + "\"\r\n\r\n"
                + (words.length == 2 ? words[1] : "") + "\r\n";
    }
}
