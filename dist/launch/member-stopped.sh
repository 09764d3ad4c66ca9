# ExecStopPost of the member units, run as root.
# $1: the unit that has stopped
roles=/run/muster-member

# After status 75 the member is not restarted, so fleetd stops its units before other machines take them over.
# An alias also ends with 75, and a copy of a unit is an additional member; neither has an empty role file.
if [ "${EXIT_STATUS:-}" = 75 ] && [ -e "$roles/$1" ] && [ ! -s "$roles/$1" ]; then
    # The status text names the cause for node-agent status and etcdctl doctor. systemd may forget it.
    systemctl show --property=StatusText --value -- "$1" >"$roles/removed" || :
fi
rm -f "$roles/$1"
