package io.muster.api.v3.response;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Parts;
import java.util.ArrayList;
import java.util.List;

/// The encoding of an [Outline], with gaps for the fields that are on disk. Fields keep the order of their numbers, so
/// the bytes equal those of the whole message.
///
/// @param tail what follows the last gap
record Layout(List<Gap> gaps, ByteString tail) {
    /// @param before what lies between the previous gap and this one
    record Gap(ByteString before, Parts parts) {}

    static Layout of(Outline<?> outline, Encoding encoding) {
        List<Gap> gaps = new ArrayList<>(0);
        return new Layout(gaps, append(ByteString.EMPTY, outline, encoding, gaps));
    }

    /// Returns the bytes since the last gap. Long pieces are joined without a copy.
    private static ByteString append(ByteString before, Outline<?> outline, Encoding encoding, List<Gap> gaps) {
        return switch (outline) {
            case Outline.Whole<?> whole -> before.concat(encoding.whole(whole.head()));
            case Outline.Shared<?> shared -> {
                Head head = Head.split(shared.head(), shared.field());
                yield before.concat(head.opening(encoding))
                        .concat(encoding.elements(shared.part()))
                        .concat(head.closing(encoding));
            }
            case Outline.Listed<?> listed -> {
                Head head = Head.split(listed.head(), listed.field());
                gaps.add(new Gap(before.concat(head.opening(encoding)), listed.parts()));
                yield head.closing(encoding);
            }
            case Outline.Nested<?> nested -> {
                if (nested.children().isEmpty()) {
                    yield before.concat(encoding.whole(nested.head()));
                }
                Head head = Head.split(nested.head(), nested.field());
                ByteString bytes = before.concat(head.opening(encoding));
                ByteString separator = ByteString.EMPTY;
                for (Outline<?> child : nested.children()) {
                    bytes = bytes.concat(separator).concat(encoding.elementPrefix(head.field(), child.size()));
                    bytes = append(bytes, child, encoding, gaps);
                    separator = encoding.separator();
                }
                yield bytes.concat(head.closing(encoding));
            }
        };
    }

    /// The other fields of a message, on both sides of one.
    private record Head(Message earlier, FieldDescriptor field, Message later) {
        static Head split(Message head, int number) {
            FieldDescriptor field = head.getDescriptorForType().findFieldByNumber(number);
            List<FieldDescriptor> fields = head.getDescriptorForType().getFields();
            Message earlier = head;
            Message later = head.getDefaultInstanceForType();
            for (int i = 0; i < fields.size(); i++) {
                FieldDescriptor other = fields.get(i);
                if (other.getNumber() > number && (other.isRepeated() || head.hasField(other))) {
                    earlier = earlier.toBuilder().clearField(other).build();
                    later = later.toBuilder()
                            .setField(other, head.getField(other))
                            .build();
                }
            }
            return new Head(earlier, field, later);
        }

        ByteString opening(Encoding encoding) {
            return encoding.opening(earlier, field);
        }

        ByteString closing(Encoding encoding) {
            return encoding.closing(field, later);
        }
    }
}
