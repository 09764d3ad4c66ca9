package io.muster.grpc.client;

import io.muster.grpc.Code;
import io.muster.grpc.client.V3Channel.Reply.Status;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// The status of a call, from its last headers or its reset, by the rules of gRPC over HTTP/2.
final class CallStatus {
    static final Status TIMEOUT = new Status("DEADLINE_EXCEEDED", "no response within the timeout");

    // Error codes of HTTP/2.
    static final int CANCEL = 8;
    private static final int REFUSED_STREAM = 7;
    private static final int ENHANCE_YOUR_CALM = 11;
    private static final int INADEQUATE_SECURITY = 12;

    private CallStatus() {}

    /// Whether gRPC messages follow these headers, and not, for example, the error page of a proxy.
    static boolean beginsResponse(Map<String, String> headers) {
        return "200".equals(headers.get(":status"))
                && headers.getOrDefault("content-type", "").startsWith("application/grpc");
    }

    static Status of(Map<String, String> headers) {
        String number = headers.get("grpc-status");
        if (number == null) {
            String http = headers.getOrDefault(":status", "200");
            return new Status(ofHttp(http).name(), "the response is not gRPC; its HTTP status is " + http);
        }
        return new Status(name(number), unescape(headers.getOrDefault("grpc-message", "")));
    }

    static Status ofReset(int error) {
        Code code =
                switch (error) {
                    case REFUSED_STREAM -> Code.UNAVAILABLE;
                    case CANCEL -> Code.CANCELLED;
                    case ENHANCE_YOUR_CALM -> Code.RESOURCE_EXHAUSTED;
                    case INADEQUATE_SECURITY -> Code.PERMISSION_DENIED;
                    default -> Code.INTERNAL;
                };
        return new Status(code.name(), "the member reset the stream with HTTP/2 error " + error);
    }

    private static String name(String number) {
        if (number.equals("0")) {
            return "OK";
        }
        for (Code code : Code.values()) {
            if (number.equals(Integer.toString(code.number()))) {
                return code.name();
            }
        }
        return Code.UNKNOWN.name();
    }

    private static Code ofHttp(String status) {
        return switch (status) {
            case "400", "431" -> Code.INTERNAL;
            case "401" -> Code.UNAUTHENTICATED;
            case "403" -> Code.PERMISSION_DENIED;
            case "404" -> Code.UNIMPLEMENTED;
            case "429", "502", "503", "504" -> Code.UNAVAILABLE;
            default -> Code.UNKNOWN;
        };
    }

    private static String unescape(String text) {
        try {
            return text.contains("%") ? URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8) : text;
        } catch (IllegalArgumentException e) {
            return text;
        }
    }
}
