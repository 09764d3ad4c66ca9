# Made by ./muster container, which lays down rootfs.tar: the image with its runtime, a shell, and the libraries of both.
FROM scratch
ADD rootfs.tar /
LABEL org.opencontainers.image.title="Muster" \
    org.opencontainers.image.description="A member of an etcd cluster, or the discovery service for new clusters" \
    org.opencontainers.image.licenses="Apache-2.0"
ENV PATH=/usr/local/bin:/opt/muster/bin:/usr/bin:/bin LANG=C.UTF-8 DISC_DATA_DIR=/var/lib/muster-discovery
# No USER, as in etcd's image: kubeadm's keys and data directory belong to root. See as-data-owner.
# where a member that is told no --data-dir keeps what it has: NAME.etcd
WORKDIR /var/lib/etcd
EXPOSE 2379 2380 4001 7001 8087
HEALTHCHECK --interval=10s --timeout=30s --start-period=60s --retries=3 CMD ["/usr/bin/healthcheck"]
ENTRYPOINT ["/usr/bin/entrypoint"]
