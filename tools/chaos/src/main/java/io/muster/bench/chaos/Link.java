package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The link from one member to another, by their numbers. The opposite direction is another link.
record Link(int from, int to) {

    /// All links between two groups, in both directions.
    static List<Link> between(Collection<Integer> some, Collection<Integer> others) {
        List<Link> links = new ArrayList<>();
        for (int a : some) {
            for (int b : others) {
                links.add(new Link(a, b));
                links.add(new Link(b, a));
            }
        }
        return links;
    }

    boolean touches(int member) {
        return from == member || to == member;
    }
}
