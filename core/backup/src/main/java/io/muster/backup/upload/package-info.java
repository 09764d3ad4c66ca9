/// A member's side of a continuous backup. Committed entries are the same on all members, so any member can upload
/// them, and uploads that overlap do no harm.
///
/// A folder begins at the one entry that has won its claim, and grows only by changes that follow a head. So another
/// log can enter it only as a fork that readers see. A member records facts only up to a head that its log contains.
@NullMarked
package io.muster.backup.upload;

import org.jspecify.annotations.NullMarked;
