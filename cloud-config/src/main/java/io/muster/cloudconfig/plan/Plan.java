package io.muster.cloudconfig.plan;

import io.muster.cloudconfig.schema.ServiceOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The steps that a machine needs for its user-data, in order.
///
/// @param summary the plan in one line of `name=value` words
public record Plan(List<Step> steps, Optional<Member> member, String summary) {
    /// A plan without steps.
    public static final Plan NOTHING = new Plan(List.of(), Optional.empty(), "nothing");

    public Plan {
        steps = List.copyOf(steps);
    }

    /// The same plan with other steps before its own.
    public Plan after(List<Step> first) {
        return new Plan(Stream.concat(first.stream(), steps.stream()).toList(), member, summary);
    }

    /// The same plan with more steps at its end.
    public Plan then(List<Step> last, String newSummary) {
        return new Plan(Stream.concat(steps.stream(), last.stream()).toList(), member, newSummary);
    }

    /// The text of each file that the plan writes whole, by path.
    public Map<String, String> files() {
        Map<String, String> contents = new HashMap<>();
        for (Step step : steps) {
            if (step instanceof Step.PlaceUnit unit) {
                contents.put(unit.path(), unit.content());
            } else if (step instanceof Step.PlaceDropIn dropIn) {
                contents.put(dropIn.path(), dropIn.content());
            } else if (step instanceof Step.WriteFile file) {
                contents.put(file.path(), file.content().toString());
            }
        }
        return contents;
    }

    /// One line for each step, with its reason.
    @Override
    public String toString() {
        return steps.stream().map(step -> step.line() + "\n").collect(Collectors.joining());
    }

    /// The member that the machine runs.
    ///
    /// @param name from its options, or else the id of the machine
    public record Member(ServiceOptions options, String name) {}
}
