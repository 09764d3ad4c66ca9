package io.muster.cloudconfig.plan;

import io.muster.cloudconfig.CloudConfig;
import io.muster.cloudconfig.CloudConfig.User;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The steps for sudo and for imported keys.
final class AccessPlan {
    private AccessPlan() {}

    /// Grants sudo to core when it gets a login, and to the users that the document puts in the group sudo.
    static List<Step> sudo(CloudConfig config) {
        Set<String> restricted = config.users().stream()
                .filter(User::restrictsSudo)
                .map(User::name)
                .collect(Collectors.toSet());
        Map<String, Step> grants = new LinkedHashMap<>();
        if (!config.authorizedKeys().isEmpty()) {
            grants.put("core", new Step.GrantSudo("core", restricted.contains("core"), "ssh_authorized_keys"));
        }
        for (User user : config.users()) {
            boolean inGroup = user.groups().contains("sudo") || "sudo".equals(user.primaryGroup());
            if (inGroup || user.restrictsSudo() || (user.name().equals("core") && getsLogin(user))) {
                grants.putIfAbsent(
                        user.name(),
                        new Step.GrantSudo(user.name(), restricted.contains(user.name()), user.documentPath()));
            }
        }
        return List.copyOf(grants.values());
    }

    static List<Step> imports(CloudConfig config) {
        return config.users().stream()
                .<Step>flatMap(user -> user.keySources().stream()
                        .map(source -> new Step.ImportKeys(user.name(), source, user.documentPath())))
                .toList();
    }

    private static boolean getsLogin(User user) {
        String hash = user.passwordHash();
        return !user.authorizedKeys().isEmpty()
                || !user.keySources().isEmpty()
                || (hash != null && !hash.startsWith("*") && !hash.startsWith("!"));
    }
}
