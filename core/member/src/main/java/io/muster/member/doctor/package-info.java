/// The checks behind `etcdctl doctor` and the console's findings. They need no quorum, and never affect `/health`.
@NullMarked
package io.muster.member.doctor;

import org.jspecify.annotations.NullMarked;
