/// The audit log, and the search in it.
///
/// A request thread fills an [io.muster.traffic.audit.AuditEvent], which has no place for a value, and queues it. The
/// thread of the [io.muster.traffic.audit.AuditLog] makes an [io.muster.traffic.audit.AuditLine] of it. Only that
/// thread touches the disk, so a bad disk costs lines and nothing else.
///
/// A request is logged by the member that received it. The end of a lease or a TTL is logged by every member that
/// applies it, and the search shows it once.
@NullMarked
package io.muster.traffic.audit;

import org.jspecify.annotations.NullMarked;
