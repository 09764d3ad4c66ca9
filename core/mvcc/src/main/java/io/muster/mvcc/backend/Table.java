package io.muster.mvcc.backend;

/// The tables of a [Backend]. Their names are part of the stored format.
public enum Table {
    /// The applied index, revisions, sizes and alarms.
    META,
    /// The newest version of each key, without its value.
    LATEST,
    /// The replaced and deleted versions of each key, without values.
    VERSIONS,
    /// The values, by revision.
    VALUES,
    /// The keys that each revision changed.
    REVISIONS,
    /// Leases, their deadlines and their keys.
    LEASES,
    /// Users and roles.
    AUTH
}
