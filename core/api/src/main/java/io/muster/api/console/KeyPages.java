package io.muster.api.console;

import io.muster.http.page.Assets;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Survey;
import io.muster.member.MemberStores;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The pages of keys, as their visitors may see them.
record KeyPages(MemberStores member, Assets assets, boolean v3) {
    ConsolePage page(Key key, PageFields query, Visitor visitor) {
        return page(key, query, visitor, null);
    }

    /// The page with a form as it was sent.
    ConsolePage again(Key key, PageFields sent, Visitor visitor, FormAnswer.Refused refused) {
        return page(key, sent, visitor, refused);
    }

    private ConsolePage page(Key key, PageFields fields, Visitor visitor, FormAnswer.@Nullable Refused refused) {
        if (!visitor.mayRead(key, false)) {
            return of(403, key, visitor, null, null, RefusedPart.of(key, visitor), "");
        }
        Survey survey = member.survey().without(visitor.reserved().omitted(key));
        Optional<Survey.Row> found = survey.find(key);
        boolean isDirectory = found.isPresent() && found.get().node().dir();
        String search = refused == null ? fields.get("search") : "";
        if (isDirectory && !search.isEmpty() && visitor.mayRead(key, true)) {
            return of(200, key, visitor, DirectoryPart.found(survey, key, search, fields, visitor), null, null, "");
        }
        // A deleted or replaced directory still has the history of its children. A parent's deletion shows no value.
        List<Event> events = survey.changes(key).stream()
                .filter(event -> key.isAtOrBelow(event.node().key())
                        || visitor.mayRead(event.node().key(), false))
                .toList();
        ChangeList changes = ChangeList.of(events, key, fields);
        String latest = changes.isEmpty()
                ? ""
                : changes.rows().getFirst().link().name() + " was "
                        + changes.rows().getFirst().what();
        int status = refused == null ? 200 : refused.status();
        if (isDirectory) {
            DirectoryPart part = DirectoryPart.of(survey, key, fields, visitor, changes);
            part = part.with(KeyForm.again(part.form(), fields, refused));
            return refused != null && part.form() == null
                    ? notSaved(key, visitor, refused)
                    : of(status, key, visitor, part, null, null, latest);
        }
        boolean mayWrite = visitor.mayWrite(key);
        KeyPart part = found.map(row -> KeyPart.of(row.node(), mayWrite, changes))
                .orElseGet(() -> KeyPart.missing(key, mayWrite, changes));
        part = refused == null ? part : part.after(fields, refused);
        if (refused != null && part.form() == null && part.kept().isEmpty()) {
            return notSaved(key, visitor, refused);
        }
        return of(found.isEmpty() && refused == null ? 404 : status, key, visitor, null, part, null, latest);
    }

    /// The page for a refused form that cannot be shown again.
    private ConsolePage notSaved(Key key, Visitor visitor, FormAnswer.Refused refused) {
        RefusedPart part = new RefusedPart(
                "Cannot change " + KeyLink.shown(key.path()),
                refused.reason() + " Use the browser’s Back button to return to the form.",
                List.of());
        return of(refused.status(), key, visitor, null, null, part, "");
    }

    private ConsolePage of(
            int status,
            Key key,
            Visitor visitor,
            @Nullable DirectoryPart directory,
            @Nullable KeyPart part,
            @Nullable RefusedPart refused,
            String latest) {
        return new ConsolePage(
                status,
                assets,
                v3,
                KeyLink.shown(key.path()) + " – Muster",
                latest,
                KeyLink.address(key),
                visitor,
                null,
                directory,
                part,
                refused,
                null);
    }
}
