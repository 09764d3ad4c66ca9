package io.muster.grpc.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderCodecTest {
    @Test
    void followsNettysEncoderThroughEvictionsAndTableSizes() throws Exception {
        Random random = new Random(1);
        HeaderCodec codec = new HeaderCodec();
        // The last argument has every string Huffman-coded.
        var encoder = new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, true, 64, 0);
        for (int i = 0; i < 2000; i++) {
            if (i % 500 == 499) {
                encoder.maxHeaderTableSize(random.nextInt(4096));
            }
            Map<String, String> fields = Map.of(
                    ":status", Integer.toString(200 + random.nextInt(310)),
                    "content-type", "application/grpc",
                    "grpc-message", "x".repeat(random.nextInt(3) == 0 ? random.nextInt(300) : 0),
                    "k", Integer.toString(random.nextInt(150)));
            var headers = new DefaultHttp2Headers();
            fields.forEach(headers::add);
            ByteBuf block = Unpooled.buffer();
            encoder.encodeHeaders(1, headers, block);

            assertEquals(fields, codec.decode(block.nioBuffer()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"80", "be", "ff", "40", "400561", "400161", "400161811e1e80"})
    void refusesUnknownIndexesAndTruncatedBlocks(String hex) {
        ByteBuffer block = ByteBuffer.wrap(HexFormat.of().parseHex(hex));

        assertThrows(ProtocolException.class, () -> new HeaderCodec().decode(block));
    }
}
