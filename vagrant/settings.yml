# Settings for `vagrant up`. A coreos-vagrant config.rb in this directory overrides them.

machines: 3
name_prefix: core          # core-01, core-02, ...
memory: 1024               # MiB per machine
cpus: 1
gui: false

# The private network; the machines get .101, .102 and so on.
# auto is 192.168.58.0/24, which VirtualBox allows by default, or 172.17.8.0/24 if existing machines or the user-data
# use that subnet. VirtualBox allows other subnets if /etc/vbox/networks.conf lists them.
subnet: auto
# Docker reserves 172.17.0.0/16, so the docker provider uses another subnet.
docker_subnet: 172.27.8.0/24

# For VirtualBox and libvirt: any Debian 12, into which the package is installed.
box: debian/bookworm64
package: ../dist/target/muster_*_amd64.deb
# For docker: `./muster machine` builds the image and the SSH key.
docker_image: muster-machine:latest
docker_key: ../dist/target/machine_key

# own: the first machine's discovery service replaces a missing discovery URL, <token> and discovery.etcd.io.
# file: the user-data is used unchanged.
discovery: own

shared_folders: {}         # {host path: guest path}, over NFS
share_home: false
forwarded_ports: {}        # {guest port: host port}
expose_docker_tcp: null    # 2375: the first machine's port 2375 is 2375 on the host, the second's 2376
serial_log: false          # write the serial consoles to log/ (VirtualBox)
