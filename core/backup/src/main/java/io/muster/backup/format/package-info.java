/// The objects of a backup: their names, contents and encryption. See `docs/reference/formats.md`.
@NullMarked
package io.muster.backup.format;

import org.jspecify.annotations.NullMarked;
