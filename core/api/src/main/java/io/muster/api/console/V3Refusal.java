package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Gate;
import io.muster.api.v3.gateway.GatewayErrors;
import io.muster.http.page.Excerpt;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The page for a request that the v3 API has rejected: the reason, or the form for logging in.
///
/// @param here where to come back to after the log-in
/// @param unsaved the value of a rejected form, so that it is not lost; empty if there is none
record V3Refusal(@Nullable RefusedPart refused, ConsolePage.@Nullable LogInPart entry, String here, String unsaved) {
    private static final int READABLE_MAX = 100;
    private static final Set<V3Error> NEEDS_LOG_IN =
            Set.of(V3Error.USER_EMPTY, V3Error.INVALID_TOKEN, V3Error.AUTH_OLD_REVISION, V3Gate.NAME_ON_GATEWAY);

    /// The page, or why it cannot be shown.
    static V3View unless(Result<V3View> page, V3Visit visit, String here) {
        return switch (page) {
            case Result.Ok<V3View> ok -> ok.value();
            case Result.Failed<V3View> failed -> of(failed.error(), visit, here);
        };
    }

    /// The page with a rejected form, or else the reason and the form's value.
    static V3View unlessShownAgain(Result<V3View> page, V3Visit visit, PageFields form, FormAnswer.Refused refused) {
        if (page instanceof Result.Ok<V3View> ok) {
            return ok.value();
        }
        String here = V3Links.key(form) instanceof Result.Ok<ByteString> key
                ? V3Links.toKey(key.value())
                : V3ConsoleRoutes.PREFIX;
        String value = form.asWritten("value");
        boolean fits = V3Form.holds(value);
        String unsaved = fits ? Excerpt.of(value, value.length()) : "";
        String reason = refused.reason() + (fits ? "" : " Use the browser’s Back button to return to the form.");
        if (page instanceof Result.Failed<V3View> failed && NEEDS_LOG_IN.contains(failed.error())) {
            return logIn(403, visit.user(), reason, here, unsaved);
        }
        var part = new RefusedPart("Cannot change the key", reason, List.of());
        return new V3View(refused.status(), "v3-refused", part.headline(), new V3Refusal(part, null, here, unsaved));
    }

    static V3View ofLogIn(V3Error error, String name, String back) {
        if (error.equals(V3Error.AUTH_FAILED)) {
            return logIn(403, name, "Invalid username or password.", back, "");
        }
        String reason = error.equals(V3Error.PERMISSION_DENIED)
                ? "Only v2 authentication is enabled, so v3 keys need a v2 user with the root role."
                : error.text();
        return logIn(GatewayErrors.status(error), name, reason, back, "");
    }

    /// Why a write failed, for its form.
    static FormAnswer.Refused ofWrite(V3Error error) {
        if (NEEDS_LOG_IN.contains(error)) {
            return new FormAnswer.Refused(
                    403, "You are not logged in, or your session has expired. Nothing was changed.");
        }
        if (error.equals(V3Error.PERMISSION_DENIED)) {
            return new FormAnswer.Refused(403, "You need read and write permission for this key. Nothing was changed.");
        }
        return new FormAnswer.Refused(
                GatewayErrors.status(error),
                error.code() == V3Error.Code.UNAVAILABLE
                        ? "The write was not confirmed (" + error.text()
                                + "). It may still have been applied. Check the key before retrying."
                        : error.text());
    }

    private static V3View of(V3Error error, V3Visit visit, String here) {
        if (NEEDS_LOG_IN.contains(error)) {
            return logIn(403, visit.user(), visit.token().isEmpty() ? "" : "Your session has expired.", here, "");
        }
        RefusedPart part = error.equals(V3Error.PERMISSION_DENIED)
                ? denied(visit)
                : new RefusedPart("Cannot show this page", error.text(), List.of());
        return new V3View(
                GatewayErrors.status(error), "v3-refused", part.headline(), new V3Refusal(part, null, here, ""));
    }

    private static RefusedPart denied(V3Visit visit) {
        List<KeyRange> ranges = visit.inspect(store -> Result.of(store.readable(READABLE_MAX + 1)))
                        instanceof Result.Ok<List<KeyRange>> ok
                ? ok.value()
                : List.of();
        List<KeyLink> links = ranges.stream()
                .flatMap(range -> V3Span.linkTo(range).stream())
                .limit(READABLE_MAX)
                .toList();
        return new RefusedPart(
                visit.user() + " cannot read these keys",
                "Log in as another user, or add read permission with “etcdctl role grant-permission”."
                        + (links.size() < ranges.size() ? " Only some of your permissions are listed here." : ""),
                links);
    }

    private static V3View logIn(int status, String name, String error, String here, String unsaved) {
        var entry = new ConsolePage.LogInPart(name, error);
        return new V3View(status, "v3-refused", "Log in", new V3Refusal(null, entry, here, unsaved));
    }
}
