/// What a server knows of its continuous backup. The module `backup` implements it, and is loaded only when needed.
@NullMarked
package io.muster.member.backup;

import org.jspecify.annotations.NullMarked;
