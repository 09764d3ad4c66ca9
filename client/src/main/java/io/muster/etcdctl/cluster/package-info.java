/// The members of a cluster as a command line asks them, and what it says when they do not answer.
@NullMarked
package io.muster.etcdctl.cluster;

import org.jspecify.annotations.NullMarked;
