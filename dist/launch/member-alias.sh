# The main process of a member unit while another one runs the member (see choose-member.sh). It stays until that unit is
# stopped, so that Requires= and BindsTo= work with every name.
no_restart=75 # RestartPreventExitStatus of the units: a restart would start the stopped member again

if [ "${MUSTER_ALIAS_STATE:-}" != active ]; then
    echo "$MUSTER_ALIAS_OF did not start; see: systemctl status $MUSTER_ALIAS_OF" >&2
    exit $no_restart
fi
systemd-notify --ready --status="alias of $MUSTER_ALIAS_OF, which runs the member"
while :; do
    state=$(systemctl show --property=ActiveState,Job,MainPID "$MUSTER_ALIAS_OF" 2>/dev/null)
    pid=$(echo "$state" | sed -n 's/^MainPID=//p')
    case $state in
    *Job=[0-9]*) ;;
    *ActiveState=inactive* | *ActiveState=failed*) exit $no_restart ;;
    esac
    [ "${pid:-0}" = 0 ] || tail --pid="$pid" -f /dev/null
    sleep 1
done
