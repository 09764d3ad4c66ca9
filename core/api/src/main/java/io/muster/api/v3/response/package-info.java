/// Sends responses of any size in bounded memory, for gRPC and the gateway alike.
///
/// `Layout` turns an `Outline` into literal bytes and the fields that are still on disk. `StreamedResponse` loads one
/// part at a time when its transport asks. `PartMemory` lets loads wait their turn, and takes a part back from a client
/// that stalls; it is read again if that client continues.
@NullMarked
package io.muster.api.v3.response;

import org.jspecify.annotations.NullMarked;
