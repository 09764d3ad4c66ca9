package io.muster.common.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainDatesTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration DECADE = YEAR.multipliedBy(10);

    @ParameterizedTest
    @CsvSource({
        // The lifetimes of the root, the intermediate and the leaf, their age, and what is due.
        "P3650D, P365D, P30D, PT0S, ''",
        "P3650D, P365D, P30D, P22D, ''",
        "P3650D, P365D, P30D, P23D, LEAF",
        "P3650D, P3650D, P365D, P334D, ''",
        "P3650D, P3650D, P365D, P335D, LEAF",
        "P1D, P1D, PT1H, PT44M, ''",
        "P1D, P1D, PT1H, PT45M, LEAF",
        "P1D, P365D, P365D, PT0S, TRUSTED",
        "P3650D, P1D, P365D, PT0S, INTERMEDIATE",
        "P20D, P365D, PT1H, PT0S, TRUSTED",
        "P1D, P1D, P1D, P2D, LEAF INTERMEDIATE TRUSTED"
    })
    void noticeFollowsTheLongestLifetimeThatACertificateCutsOff(
            Duration ofRoot, Duration ofIntermediate, Duration ofLeaf, Duration age, String expected) {
        DatedCertificate root = DatedCertificate.root("root", START, ofRoot);
        DatedCertificate intermediate = root.intermediate("intermediate", START, ofIntermediate);
        DatedCertificate leaf = intermediate.leaf("leaf", START, ofLeaf);

        assertEquals(expected, due(List.of(leaf, intermediate), List.of(root), age));
    }

    @Test
    void casOutsideTheChainDoNotCount() {
        DatedCertificate root = DatedCertificate.root("root", START, DECADE);
        DatedCertificate other = DatedCertificate.root("other", START, DAY);
        DatedCertificate crossSigned = other.intermediate("root", START, DAY);

        assertEquals("", due(List.of(root.leaf("leaf", START, YEAR), other, crossSigned), List.of(other, root), DAY));
    }

    @Test
    void caOfTheSameNameIsASuccessorOnlyWithTheSameKey() {
        DatedCertificate old = DatedCertificate.root("ca", START, DAY);
        DatedCertificate rekeyed = DatedCertificate.root("ca", START, DECADE);
        DatedCertificate renewed = DatedCertificate.root("ca", old.keys(), START, DECADE);
        List<DatedCertificate> ofOld = List.of(old.leaf("leaf", START, YEAR));

        assertEquals("TRUSTED", due(ofOld, List.of(old, rekeyed), Duration.ZERO));
        assertEquals("", due(ofOld, List.of(old, renewed), Duration.ZERO));
        assertEquals("", due(List.of(rekeyed.leaf("leaf", START, YEAR)), List.of(old, rekeyed), Duration.ZERO));
    }

    @Test
    void rootThatIsSentButNotTrustedEndsTheChain() {
        DatedCertificate root = DatedCertificate.root("root", START, DAY);

        assertEquals("INTERMEDIATE", due(List.of(root.leaf("leaf", START, YEAR), root), List.of(), Duration.ZERO));
    }

    private static String due(List<DatedCertificate> chain, List<DatedCertificate> trusted, Duration age) {
        return String.join(
                " ",
                ChainDates.of(chain.stream().map(DatedCertificate::certificate).toList())
                        .expiries(ChainDates.links(trusted.stream()
                                .map(DatedCertificate::certificate)
                                .toList()))
                        .stream()
                        .filter(each -> each.isDue(START.plus(age)))
                        .map(each -> each.position().name())
                        .toList());
    }
}
