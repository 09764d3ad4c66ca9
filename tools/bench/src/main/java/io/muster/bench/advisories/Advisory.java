package io.muster.bench.advisories;

/// An advisory about the bundled version of a library.
///
/// @param library its package URL, such as `pkg:maven/org.yaml/snakeyaml@2.7`
/// @param id the id in the public list, such as `GHSA-...`
record Advisory(String library, String id) {
    @Override
    public String toString() {
        return library + "  https://osv.dev/vulnerability/" + id;
    }
}
