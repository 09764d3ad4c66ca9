# Made by ./muster machine: stock Debian with the package. The rest is what Vagrant requires of any box: a login by key
# with sudo, and a host key for each machine.
FROM muster-debian
COPY muster.deb key.pub docker /tmp/
RUN dpkg --install /tmp/muster.deb \
    && install -d -m 700 -o core -g core /home/core/.ssh /home/core/.ssh/authorized_keys.d \
    && install -m 600 -o core -g core /tmp/key.pub /home/core/.ssh/authorized_keys.d/vagrant \
    && install -m 600 -o core -g core /tmp/key.pub /home/core/.ssh/authorized_keys \
    && echo 'core ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/core \
    && install -m 755 /tmp/docker /usr/bin/docker \
    && rm -f /tmp/muster.deb /tmp/key.pub /tmp/docker /etc/ssh/ssh_host_*_key* \
    && printf '%s\n' '[Unit]' Before=ssh.service 'ConditionPathExists=!/etc/ssh/ssh_host_ed25519_key' \
        '[Service]' Type=oneshot 'ExecStart=/usr/bin/ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key' \
        '[Install]' WantedBy=multi-user.target >/etc/systemd/system/ssh-host-key.service \
    && systemctl enable ssh-host-key.service
STOPSIGNAL SIGRTMIN+3
CMD ["/lib/systemd/systemd"]
