package io.muster.etcdctl;

import io.muster.client.HttpRequest;
import io.muster.keyspace.Command;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.wire.V2Request;

/// Requests whose value is escaped only where a form requires it. The usual encoding triples the size of non-ASCII
/// text, so a value that a server has accepted could exceed its request limit.
final class CompactForm {
    private CompactForm() {}

    static HttpRequest request(KeyCommand command) {
        return switch (command) {
            case Command.Set set
            when !set.dir() && !set.refresh() ->
                withValue(new Command.Set(set.key(), false, "", set.ttl(), false), set.value());
            case Command.Create create
            when !create.dir() -> withValue(new Command.Create(create.key(), false, "", create.ttl()), create.value());
            case Command.CompareAndSwap swap
            when !swap.refresh() ->
                withValue(
                        new Command.CompareAndSwap(swap.key(), "", swap.ttl(), swap.condition(), false), swap.value());
            default -> HttpRequest.of(V2Request.of(command));
        };
    }

    private static HttpRequest withValue(KeyCommand withoutValue, String value) {
        V2Request request = V2Request.of(withoutValue);
        // The value is the last field. A lone surrogate stands for a byte that is not UTF-8.
        StringBuilder form = new StringBuilder(request.form());
        value.codePoints().forEach(c -> {
            if ("%&+;".indexOf(c) >= 0 || Character.getType(c) == Character.SURROGATE) {
                form.append(V2Request.encodeField(Character.toString(c)));
            } else {
                form.appendCodePoint(c);
            }
        });
        return HttpRequest.of(new V2Request(request.method(), request.target(), form.toString()));
    }
}
