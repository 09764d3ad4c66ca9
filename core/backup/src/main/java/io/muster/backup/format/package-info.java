/// The objects of a backup: their names, contents and encryption, and the claims that let only one log begin in a
/// folder. See `docs/reference/formats.md`.
@NullMarked
package io.muster.backup.format;

import org.jspecify.annotations.NullMarked;
