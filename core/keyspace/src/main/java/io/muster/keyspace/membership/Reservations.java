package io.muster.keyspace.membership;

import java.util.List;
import java.util.stream.Stream;

/// The v2 directories that are closed to application certificates.
///
/// @param directories clean paths, in order
/// @param settled whether [ClientChange.ReserveInitially] comes too late, because it was applied or an
///     operator has opened keys
public record Reservations(List<String> directories, boolean settled) {
    public static final Reservations NONE = new Reservations(List.of(), false);

    public Reservations {
        directories = directories.stream().distinct().sorted().toList();
    }

    Reservations apply(ClientChange.Reserve change) {
        List<String> named = change.directories();
        return change.closed()
                ? new Reservations(with(named), settled)
                : new Reservations(
                        directories.stream()
                                .filter(each -> !named.contains(each))
                                .toList(),
                        true);
    }

    Reservations apply(ClientChange.ReserveInitially change) {
        return settled ? this : new Reservations(with(change.directories()), true);
    }

    private List<String> with(List<String> more) {
        return Stream.concat(directories.stream(), more.stream()).toList();
    }
}
