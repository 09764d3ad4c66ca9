/// The inventory of clients. Each member counts its own in a [ClientInventory], in memory. A [ClusterClients] merges
/// the members' reports, and [CertificateFindings] and [CutOff] draw conclusions from it.
@NullMarked
package io.muster.traffic.inventory;

import org.jspecify.annotations.NullMarked;
