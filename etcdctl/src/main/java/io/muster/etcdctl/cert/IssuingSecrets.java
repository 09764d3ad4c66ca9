package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretRing;
import io.muster.etcdctl.secret.RotatingCluster;
import io.muster.etcdctl.v3.HolderClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The secrets that `cert issue` uses.
///
/// @param members the state of the members' secret files
/// @param confirmed false if the other members could not be asked about a rotation
record IssuingSecrets(SecretFile file, Rotation members, boolean confirmed) {

    /// Checks one member's state against the others', because it may have missed the start of a rotation.
    static IssuingSecrets find(HolderClient holder, Rotation reported) throws CommandFailure {
        if (reported.fingerprints().size() > 1) {
            return new IssuingSecrets(holder.secret(), reported, true);
        }
        RotatingCluster.Answers answers = new RotatingCluster(holder).askAll();
        Optional<Rotation> missed = answers.reached().stream()
                .map(RotatingCluster.Surveyed::state)
                .filter(state -> state.underWay() && reported.allows(state.at(Stage.ADDED)))
                .findFirst();
        int reached = answers.reached().size();
        boolean alone = reached + answers.failed().size() == 1;
        return new IssuingSecrets(
                holder.secret(),
                missed.orElse(reported),
                missed.isPresent() || alone || reached > answers.failed().size());
    }

    /// The new secret signs, so that the certificate outlasts a rotation.
    SecretRing newestFirst() throws CommandFailure {
        List<ClusterSecret> secrets = new ArrayList<>();
        for (String fingerprint : members.fingerprints()) {
            ClusterSecret secret = file.current()
                    .find(fingerprint)
                    .orElseThrow(() -> CertVerbs.failure("the members are rotating their secret, and " + file.path()
                            + " lacks the one with fingerprint " + fingerprint
                            + "; use a copy of a member's secret file"));
            secrets.add(fingerprint.equals(members.to()) ? 0 : secrets.size(), secret);
        }
        return new SecretRing(secrets);
    }

    /// The fingerprints of this cluster's secrets, including the one that the latest rotation has dropped.
    Set<String> known() {
        Rotation own = new RotationFile(file).state();
        return Set.copyOf(List.of(members.from(), members.to(), own.from(), own.to()));
    }

    /// Why the signing secret might be the one that a rotation drops.
    Optional<String> warning() {
        if (members.stage() == Stage.MANUAL) {
            return Optional.of("it is signed by the second line of the members' secret file (" + members.to()
                    + "); if that is the old secret, issue it again after dropping that line");
        }
        if (!List.of(members.from(), members.to()).containsAll(file.current().fingerprints())) {
            return Optional.of(
                    file.path() + " has " + file.current() + ", but a member has only " + members
                            + "; if you are rotating the secret, issue the certificate again once all members have the new one");
        }
        return confirmed
                ? Optional.empty()
                : Optional.of("too few members answer at their advertised client URLs to rule out a rotation;"
                        + " if the secret " + members
                        + " is being replaced, issue the certificate again at another member");
    }
}
