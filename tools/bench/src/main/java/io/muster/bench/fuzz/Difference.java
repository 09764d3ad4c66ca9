package io.muster.bench.fuzz;

/// One difference between the two answers to an operation.
///
/// @param field for instance `status`, `X-Etcd-Index` or `node.ttl`; elements of listings are
///     `node.nodes.KEY.ttl`
/// @param ours the value of our server; empty when the field is absent
/// @param reference the value of the other server
record Difference(Step.Request operation, String field, String ours, String reference) {
    @Override
    public String toString() {
        return field + ": ours " + shown(ours) + ", etcd " + shown(reference);
    }

    private static String shown(String value) {
        return value.isEmpty() ? "absent" : value;
    }
}
