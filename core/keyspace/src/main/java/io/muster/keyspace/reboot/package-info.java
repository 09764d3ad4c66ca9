/// The reboot lock: a few places in a key, which machines take before they reboot. Key and value are those of
/// locksmith 0.6.2, so that its programs and ours share one lock.
@NullMarked
package io.muster.keyspace.reboot;

import org.jspecify.annotations.NullMarked;
