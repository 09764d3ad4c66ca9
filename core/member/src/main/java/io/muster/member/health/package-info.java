/// Checks of a member's disk space, memory and data.
@NullMarked
package io.muster.member.health;

import org.jspecify.annotations.NullMarked;
