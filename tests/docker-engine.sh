# Sourced by ./muster: provides one Docker engine for all test JVMs of a run.

# Uses the running engine. Without one, root gets a private engine that stop_docker removes. If there is still none, the
# tests that need it say so.
start_docker() {
    if docker info >/dev/null 2>&1 || [ "$(id -u)" != 0 ] || ! command -v dockerd >/dev/null; then
        return 0
    fi
    # a short path, because it holds Unix sockets
    docker_home=$(mktemp -d /tmp/muster-docker.XXXXXX)
    export DOCKER_HOST="unix://$docker_home/docker.sock"
    dockerd --host="$DOCKER_HOST" --data-root="$docker_home/data" --exec-root="$docker_home/exec" \
        --pidfile="$docker_home/pid" >"$docker_home/log" 2>&1 &
    docker_pid=$!
    for _ in $(seq 120); do
        ! docker info >/dev/null 2>&1 || return 0
        kill -0 "$docker_pid" 2>/dev/null || break
        sleep 0.5
    done
    echo "the Docker engine did not start:" >&2
    tail -n 20 "$docker_home/log" >&2
}

stop_docker() {
    [ -n "${docker_pid:-}" ] || return 0
    # dockerd would leave the bridges of an interrupted run behind, and their routes would capture the next run's traffic
    docker ps -aq 2>/dev/null | xargs -r docker rm -f >/dev/null 2>&1 || true
    docker network prune -f >/dev/null 2>&1 || true
    kill "$docker_pid" 2>/dev/null || true
    wait "$docker_pid" || true
    # dockerd leaves the host's network namespace mounted
    umount "$docker_home/exec/netns/default" 2>/dev/null || true
    rm -rf --one-file-system "$docker_home"
    docker_pid=
}
