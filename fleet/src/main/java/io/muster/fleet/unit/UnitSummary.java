package io.muster.fleet.unit;

import io.muster.common.bytes.JsonWriter;
import java.util.List;

/// The part of a unit file that stays in memory for scheduling.
///
/// @param rules the `[X-Fleet]` section
/// @param size the bytes of all options in the API's JSON, which also accounts for the cost of many tiny options
public record UnitSummary(String hash, UnitFile rules, long size) {
    private static final int OPTION_SYNTAX = "{'name':'','section':'','value':},".length();

    public static UnitSummary of(UnitFile file) {
        List<UnitOption> rules = file.options().stream()
                .filter(option -> option.section().equals("X-Fleet"))
                .toList();
        return new UnitSummary(
                file.hash(),
                new UnitFile(rules),
                file.options().stream().mapToLong(UnitSummary::size).sum());
    }

    private static long size(UnitOption option) {
        String text = option.section() + option.name() + option.value();
        return (long) OPTION_SYNTAX + new JsonWriter().string(text).toByteArray().length;
    }
}
