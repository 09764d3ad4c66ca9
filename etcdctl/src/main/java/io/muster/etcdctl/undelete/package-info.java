/// `etcdctl backup undelete`: writes the keys of a past state to a running cluster. Every write has the condition that
/// its key is absent, so a run can be interrupted, repeated, or overtaken by other clients.
@NullMarked
package io.muster.etcdctl.undelete;

import org.jspecify.annotations.NullMarked;
