/// Makes a sound data directory from what can be read of a damaged one, and lists what is lost.
///
/// An entry is applied only if all earlier ones are, because its outcome may depend on them. The two stores are judged
/// separately: v2 continues from the newest sound snapshot, and v3 from its own files, so a damaged entry that one of
/// them already has costs it nothing. A damaged v3 store is built again from the log if that reaches far enough, and
/// otherwise from its readable rows. The original is only read, until the result replaces it.
@NullMarked
package io.muster.offline.salvage;

import org.jspecify.annotations.NullMarked;
