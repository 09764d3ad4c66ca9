package io.muster.discovery.page;

import io.muster.discovery.edge.Invitation;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.RegistryUnavailable;
import io.muster.discovery.registry.Token;
import io.muster.http.page.LiveSource;
import io.muster.http.page.PageUpdate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The updates of a token's open page.
///
/// @param name the token's name in the request
/// @param join how nodes register; null for a read-only name
record TokenUpdates(
        Registry registry,
        PageRenderer pages,
        Token token,
        String name,
        @Nullable Invitation join) implements LiveSource {
    @Override
    public AutoCloseable subscribe(Runnable changed) {
        return registry.subscribe(token, changed);
    }

    @Override
    public Optional<PageUpdate> now() throws RegistryUnavailable {
        return registry.view(token).map(view -> pages.page(name, view, join)).map(pages::update);
    }
}
