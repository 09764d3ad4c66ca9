/// A member's side of a continuous backup. Committed entries are the same on all members, so any member can upload
/// them, and uploads that overlap do no harm.
@NullMarked
package io.muster.backup.upload;

import org.jspecify.annotations.NullMarked;
