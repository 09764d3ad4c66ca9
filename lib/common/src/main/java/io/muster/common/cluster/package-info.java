/// What each cluster version adds. It is here because both stores need it, and neither depends on the other.
@NullMarked
package io.muster.common.cluster;

import org.jspecify.annotations.NullMarked;
