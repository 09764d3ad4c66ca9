package io.muster.cloudconfig.schema;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The users and groups of CoreOS, from all its releases. User-data relies on them, so they are created on
/// another system when a document names them.
public final class CoreosAccounts {
    /// Name, number, group, home.
    private static final Map<String, User> USERS =
            """
            root 0 root /root
            bin 1 bin /bin
            daemon 2 daemon /sbin
            adm 3 adm /var/adm
            lp 4 lp /var/spool/lpd
            sync 5 root /sbin
            shutdown 6 root /sbin
            halt 7 root /sbin
            news 9 news /var/spool/news
            uucp 10 uucp /var/spool/uucp
            operator 11 root /root
            man 13 man /usr/share/man
            netperf 168 netperf /dev/null
            messagebus 201 messagebus /dev/null
            syslog 202 syslog /dev/null
            ntp 203 ntp /dev/null
            sshd 204 sshd /var/empty
            tcpdump 215 tcpdump /dev/null
            dhcp 224 dhcp /var/lib/dhcpcd
            etcd 232 etcd /dev/null
            docker 233 docker /dev/null
            tlsdate 234 tlsdate /dev/null
            polkitd 235 polkitd /var/lib/polkit-1
            tss 236 tss /dev/null
            systemd-journal-upload 241 systemd-journal-upload /dev/null
            systemd-journal-remote 242 systemd-journal-remote /dev/null
            systemd-timesync 243 systemd-timesync /dev/null
            systemd-network 244 systemd-network /dev/null
            systemd-resolve 245 systemd-resolve /dev/null
            systemd-bus-proxy 246 systemd-bus-proxy /dev/null
            systemd-journal-gateway 247 systemd-journal-gateway /var/log/journal
            portage 250 portage /var/tmp/portage
            fleet 253 fleet /dev/null
            core 500 core /home/core
            rpc 996 nogroup /dev/null
            locksmith 997 locksmith /dev/null
            systemd-coredump 998 systemd-coredump /dev/null
            nobody 65534 nobody /var/empty
            """.lines().map(User::of).collect(Collectors.toMap(User::name, Function.identity()));

    /// Name, number. `muster-tls` comes with Muster's packages.
    private static final Map<String, Integer> GROUPS = """
            root 0
            bin 1
            daemon 2
            sys 3
            adm 4
            tty 5
            disk 6
            lp 7
            mem 8
            kmem 9
            wheel 10
            floppy 11
            news 13
            uucp 14
            man 15
            console 17
            audio 18
            cdrom 19
            tape 26
            video 27
            input 28
            lock 29
            render 30
            kvm 78
            cdrw 80
            usb 85
            users 100
            sudo 150
            netperf 168
            messagebus 201
            syslog 202
            ntp 203
            sshd 204
            tcpdump 215
            dhcp 224
            etcd 232
            docker 233
            tlsdate 234
            polkitd 235
            systemd-journal-upload 241
            systemd-journal-remote 242
            systemd-timesync 243
            systemd-network 244
            systemd-resolve 245
            systemd-bus-proxy 246
            systemd-journal-gateway 247
            systemd-journal 248
            dialout 249
            portage 250
            rkt 251
            tss 252
            fleet 253
            muster-tls 254
            sgx 405
            utmp 406
            core 500
            locksmith 997
            systemd-coredump 998
            rkt-admin 999
            nogroup 65533
            nobody 65534
            """.lines()
            .map(line -> line.split(" ", -1))
            .collect(Collectors.toMap(words -> words[0], words -> Integer.valueOf(words[1])));

    private CoreosAccounts() {}

    /// A user of CoreOS.
    ///
    /// @param id its number
    /// @param group the name of its primary group
    public record User(String name, int id, String group, String home) {
        private static User of(String line) {
            String[] words = line.split(" ", -1);
            return new User(words[0], Integer.parseInt(words[1]), words[2], words[3]);
        }

        /// Whether the user is a person with a home folder.
        public boolean isPerson() {
            return home.startsWith("/home/");
        }
    }

    public static Optional<User> user(String name) {
        return Optional.ofNullable(USERS.get(name));
    }

    /// The number of a group.
    public static Optional<Integer> group(String name) {
        return Optional.ofNullable(GROUPS.get(name));
    }
}
