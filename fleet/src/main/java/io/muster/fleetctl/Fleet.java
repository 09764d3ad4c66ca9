package io.muster.fleetctl;

import io.muster.fleet.api.Printout;
import io.muster.fleet.plan.Cluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The cluster, whichever way a command reaches it. All methods throw `FleetAway` when there is no answer.
interface Fleet {
    /// The time for one request.
    Duration timeout();

    List<Machine> machines() throws IOException, CommandFailure;

    List<StoredUnit> units() throws IOException, CommandFailure;

    List<UnitStatus> states() throws IOException, CommandFailure;

    List<UnitStatus> states(String unit) throws IOException, CommandFailure;

    Optional<StoredUnit> unit(String name) throws IOException, CommandFailure;

    /// Creates a unit, or gives it another file.
    void submit(String name, UnitFile file, TargetState desired) throws IOException, CommandFailure;

    void setDesired(String name, TargetState state) throws IOException, CommandFailure;

    /// Removes a unit.
    ///
    /// @return whether there was one
    boolean destroy(String name) throws IOException, CommandFailure;

    /// Closes a machine to new units until it is opened.
    void close(String machine) throws IOException, CommandFailure;

    void open(String machine) throws IOException, CommandFailure;

    /// Gives a unit another machine.
    ///
    /// @return false when it has left the old one already, or the new one is closed
    boolean move(String unit, String from, String to) throws IOException, CommandFailure;

    /// What a program prints about a unit on its machine; empty when this way to the cluster does not tell.
    ///
    /// @param what `status`, or `journal` with its parameters
    default Optional<Printout> printout(String unit, String what) throws IOException, CommandFailure {
        return Optional.empty();
    }

    /// What the planners need.
    default Cluster cluster() throws IOException, CommandFailure {
        return new Cluster(
                machines(), units().stream().map(StoredUnit::scheduled).toList());
    }
}
