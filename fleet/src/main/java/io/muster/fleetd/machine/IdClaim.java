package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.common.os.ServiceCondition;
import io.muster.common.os.ServiceCondition.Level;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registration;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This daemon's claim to its machine ID. As in fleet 1.0.0, it never overwrites the registration of another daemon.
///
/// A registration from before a reboot looks like that of a clone, until it expires or is renewed. So only a renewal
/// proves a duplicate.
final class IdClaim {
    private static final Logger LOG = LoggerFactory.getLogger(IdClaim.class);
    private static final Duration REMINDER = Duration.ofMinutes(5);

    private final Machines machines;
    private final Registration own;
    private final boolean followsDaemon;
    private final Duration ttl;
    private final String id;
    private volatile ServiceCondition condition = new ServiceCondition(Level.WAITING, "fleetd has not registered yet");
    private boolean wasHeld;
    private Registration.@Nullable Stored rival;
    private @Nullable Deadline vacancy;
    private Deadline nextReminder = Deadline.in(Duration.ZERO);

    /// @param followsDaemon see [Instance]
    IdClaim(Machines machines, Registration own, boolean followsDaemon, Duration ttl) {
        this.machines = machines;
        this.own = own;
        this.followsDaemon = followsDaemon;
        this.ttl = ttl;
        this.id = own.machine().id();
    }

    String id() {
        return id;
    }

    ServiceCondition condition() {
        return condition;
    }

    /// Whether the registration was this daemon's when the keyspace last responded.
    boolean isHeld() {
        return condition.level() == Level.OK;
    }

    /// Whether another running daemon has the ID.
    boolean isDuplicate() {
        return condition.level() == Level.FAILED;
    }

    /// Registers the machine or renews its registration, if the ID is free or this daemon's. Called by one thread.
    void renew() {
        try {
            if (isHeld() && machines.renew(own, ttl)) {
                return;
            }
            Optional<Registration.Stored> stored = machines.registration(id);
            if (stored.isEmpty()) {
                register();
            } else if (isOwn(stored.get())) {
                finish(machines.replace(stored.get(), own, ttl));
            } else {
                giveWay(stored.get());
            }
        } catch (KeyspaceUnavailable e) {
            vacancy = null;
            throw e;
        }
    }

    /// Removes what this daemon has published about its machine.
    void release() {
        if (isHeld()) {
            machines.leave(own);
        } else if (isDuplicate()) {
            machines.endDuplicate(id);
        }
    }

    private void register() {
        // After an outage or a restart, the other daemon gets the time to register again.
        if (isDuplicate() && vacancy == null) {
            vacancy = Deadline.in(ttl);
        }
        if (vacancy == null || vacancy.hasPassed()) {
            finish(machines.announce(own, ttl));
        }
    }

    private boolean isOwn(Registration.Stored stored) {
        // Only a running daemon can have overwritten this one's registration.
        if (stored.is(own) || wasHeld) {
            return stored.is(own);
        }
        if (!stored.instance().isEmpty()) {
            return stored.instance().equals(own.instance());
        }
        // No daemon writes a registration without a TTL, and the rest is an upgrade.
        return !stored.expires()
                || (followsDaemon
                        && rival == null
                        && stored.ip().equals(own.machine().ip()));
    }

    private void finish(boolean written) {
        // A write can take effect and still fail, if it was repeated after a lost response.
        if (!written && !machines.renew(own, ttl)) {
            if (isHeld()) {
                condition = new ServiceCondition(Level.WAITING, "fleetd has lost its registration");
            }
            return;
        }
        if (isDuplicate()) {
            machines.endDuplicate(id);
        }
        if (rival != null) {
            LOG.info("the other registration has ended, and this machine is registered");
        }
        condition = new ServiceCondition(Level.OK, "fleetd is registered as machine " + id);
        wasHeld = true;
        rival = null;
        vacancy = null;
    }

    private void giveWay(Registration.Stored stored) {
        Registration.Stored before = rival;
        rival = stored;
        vacancy = null;
        if (isDuplicate() || (before != null && stored.index() > before.index())) {
            refuse(address(stored.ip()), address(own.machine().ip()));
        } else if (before == null) {
            condition = new ServiceCondition(
                    Level.WAITING,
                    "fleetd waits for an earlier registration of %s, from %s, to expire"
                            .formatted(id, address(stored.ip())));
            LOG.info("{}", condition.text());
        }
    }

    private void refuse(String there, String here) {
        boolean known = isDuplicate();
        condition = new ServiceCondition(
                Level.FAILED,
                ("duplicate machine ID %s: the machine at %s is already registered with it, so this one, at %s, runs no"
                                + " fleet units. To give it its own ID, run: rm -f /etc/machine-id /var/lib/dbus/machine-id"
                                + " && systemd-machine-id-setup && reboot")
                        .formatted(id, there, here));
        if (!known || nextReminder.hasPassed()) {
            nextReminder = Deadline.in(REMINDER);
            LOG.error("{}", condition.text());
        }
        machines.reportDuplicate(id, there + " and " + here, ttl);
    }

    private static String address(String ip) {
        return ip.isEmpty() ? "an unknown address" : ip;
    }
}
