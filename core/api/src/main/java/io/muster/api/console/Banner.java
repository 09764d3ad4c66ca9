package io.muster.api.console;

/// The navigation of a page, and the user who is logged in.
///
/// @param v2 whether the member has pages for v2 keys
/// @param v3 whether it has pages for v3 keys
/// @param user empty if nobody is logged in
/// @param logIn the link to the log-in page; empty if the page offers none
record Banner(boolean v2, boolean v3, Section at, String user, String logIn) {
    /// The part of the console that a page belongs to.
    enum Section {
        MEMBERS,
        V2_KEYS,
        V3_KEYS,
        CLIENTS,
        NONE
    }

    boolean atMembers() {
        return at == Section.MEMBERS;
    }

    boolean atV2Keys() {
        return at == Section.V2_KEYS;
    }

    boolean atV3Keys() {
        return at == Section.V3_KEYS;
    }

    boolean atClients() {
        return at == Section.CLIENTS;
    }

    /// What the paths for logging in and out start with.
    String base() {
        if (atClients()) {
            return ClientsConsole.PATH;
        }
        return atV3Keys() || !v2 ? V3ConsoleRoutes.PREFIX : "";
    }
}
