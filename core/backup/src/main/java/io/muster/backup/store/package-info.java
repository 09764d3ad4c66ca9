/// Where a backup is stored: an S3 bucket or a directory, as named objects that appear whole or not at all.
@NullMarked
package io.muster.backup.store;

import org.jspecify.annotations.NullMarked;
