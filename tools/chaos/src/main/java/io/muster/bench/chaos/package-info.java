/// The fault test with real members. Their network and disks fail on purpose, clients record all results, and
/// checks compare them. This package knows the members by their command line, HTTP interface, logs and data
/// files, and imports nothing of the servers.
///
/// [Chaos] is the program. Each [Fault] acts on the [ChaosCluster]. The [Load] consists of [Workload]s.
/// [Evidence] has the records of clients and watches, for [EvidenceChecks]. [LogInspection] checks the members'
/// logs, and [Report] prints the counts.
///
/// [RecipesRun] has other clients, which share locks, elections and a queue by `etcdctl`.
@NullMarked
package io.muster.bench.chaos;

import org.jspecify.annotations.NullMarked;
