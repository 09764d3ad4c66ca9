/// What the v2 API, the v3 API and the console share: the etcd version to imitate, passwords and peer URL checks.
@NullMarked
package io.muster.api;

import org.jspecify.annotations.NullMarked;
