package io.muster.etcdctl;

import io.muster.common.flags.Flag;
import io.muster.etcdctl.audit.AuditVerb;
import java.util.List;

/// The help texts: for the program, for a group of commands, and for one command.
final class Help {
    private Help() {}

    static String program() {
        return "etcdctl is a command-line client for the etcd v2 API.\n\n"
                + "Usage:\n   etcdctl [options] command [command options] [arguments]\n\n"
                + "Commands:\n" + verbs(VerbTable.ALL)
                + "   secret            create and rotate a cluster secret\n"
                + "   cert              issue, list, renew and revoke client certificates of a cluster secret\n"
                + "   clients           list the clients of all members, the busiest first\n"
                + "   limit             set, remove and list request limits of users and certificates\n"
                + "   reserved          close fleet's and locksmith's v2 keys to application certificates\n"
                + "   audit             " + AuditVerb.SUMMARY + "\n"
                + "   help              show this help, or the help for a command\n\n"
                + "Options:\n" + Flag.table(GlobalOptions.FLAGS)
                + "\nEnvironment: ETCDCTL_ENDPOINTS, ETCDCTL_ENDPOINT, ETCDCTL_PEERS, ETCDCTL_DISCOVERY_SRV,\n"
                + "ETCDCTL_CERT_FILE, ETCDCTL_KEY_FILE, ETCDCTL_CA_FILE, ETCDCTL_CLUSTER_SECRET_FILE, ETCDCTL_USERNAME.\n"
                + "Options take precedence.\n"
                + "Exit codes: 0 success, 1 bad arguments, 2 no connection, 4 rejected by the server, 5 unhealthy.\n"
                + "The commands of the v3 API, such as put and txn, also work. To list them, run: ETCDCTL_API=3 etcdctl help\n";
    }

    static String verb(String path, Verb verb) {
        return switch (verb) {
            case Verb.Leaf leaf ->
                "etcdctl " + path + ": " + leaf.summary() + "\n\nUsage:\n   etcdctl [options] " + path
                        + (leaf.flags().isEmpty() ? "" : " [command options]")
                        + (leaf.usage().isEmpty() ? "" : " " + leaf.usage())
                        + "\n"
                        + (leaf.flags().isEmpty() ? "" : "\nCommand options:\n" + Flag.table(leaf.flags()))
                        + (leaf.usage().contains("<value>")
                                ? "\nIf <value> is omitted, it is read from stdin."
                                        + " Put -- before a value that begins with a dash.\n"
                                : "");
            case Verb.Group group ->
                "etcdctl " + path + ": " + group.summary() + "\n\nUsage:\n   etcdctl [options] " + path
                        + " command [arguments]\n\nCommands:\n" + verbs(group.verbs());
        };
    }

    private static String verbs(List<Verb> verbs) {
        StringBuilder text = new StringBuilder();
        for (Verb verb : verbs) {
            text.append("   ")
                    .append(padded(verb.name(), 18))
                    .append(verb.summary())
                    .append('\n');
        }
        return text.toString();
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(1, width - text.length()));
    }
}
