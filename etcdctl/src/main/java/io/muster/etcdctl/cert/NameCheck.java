package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Spelling;
import io.muster.common.secret.LocalTls;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.member.cluster.CertificateProtocol.CertificateList;
import java.text.Normalizer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Tells whether `cert revoke` was given a name that the cluster knows.
final class NameCheck {
    private static final int MAX_SUGGESTIONS = 5;

    private NameCheck() {}

    /// Why the name may be mistyped; empty if it is known.
    static Optional<String> doubt(HolderClient holder, String name) {
        // Every server issues this one for its machine.
        Set<String> known = new TreeSet<>(Set.of(LocalTls.USER));
        String doubt = "the cluster knows no certificate for " + GoText.quote(name);
        try {
            addNames(CertList.fetch(holder, false), known);
            if (!known.contains(name)) {
                addNames(CertList.fetch(holder, true), known);
            }
        } catch (CommandFailure e) {
            doubt = "cannot tell whether " + GoText.quote(name) + " has a certificate (" + CertList.reason(e) + ")";
        }
        if (known.contains(name)) {
            return Optional.empty();
        }
        List<String> near = near(name, known);
        return Optional.of(doubt
                + (near.isEmpty()
                        ? "; check the spelling, because names are compared exactly"
                        : near.stream()
                                .map(GoText::quote)
                                .collect(Collectors.joining(
                                        " or ", "; did you mean ", "? This command has not revoked that"))));
    }

    private static void addNames(CertificateList list, Set<String> names) {
        list.certificates().forEach(certificate -> names.add(certificate.name()));
    }

    private static List<String> near(String name, Collection<String> known) {
        String folded = fold(name);
        return known.stream()
                .filter(other -> Spelling.distance(fold(other), folded) <= Math.max(1, folded.length() / 4))
                .sorted(Comparator.comparingInt(other -> Spelling.distance(fold(other), folded)))
                .limit(MAX_SUGGESTIONS)
                .toList();
    }

    private static String fold(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFKC)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[-_. ]", "");
    }
}
