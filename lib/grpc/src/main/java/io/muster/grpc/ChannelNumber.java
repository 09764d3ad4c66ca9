package io.muster.grpc;

import io.netty.channel.ChannelId;
import java.util.concurrent.atomic.AtomicLong;

/// The name of a channel in logs. Netty's own would look for the machine's network cards.
record ChannelNumber(long number) implements ChannelId {
    private static final AtomicLong LAST = new AtomicLong();

    static ChannelNumber next() {
        return new ChannelNumber(LAST.incrementAndGet());
    }

    @Override
    public String asShortText() {
        return Long.toString(number);
    }

    @Override
    public String asLongText() {
        return asShortText();
    }

    @Override
    public int compareTo(ChannelId other) {
        return other instanceof ChannelNumber(long otherNumber)
                ? Long.compare(number, otherNumber)
                : asLongText().compareTo(other.asLongText());
    }
}
