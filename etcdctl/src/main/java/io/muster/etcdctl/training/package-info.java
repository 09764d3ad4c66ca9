/// The training run behind `launch/generate-cache`, from which the JVM makes a member's AOT cache.
@NullMarked
package io.muster.etcdctl.training;

import org.jspecify.annotations.NullMarked;
