package io.muster.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.util.List;
import java.util.Optional;

/// The members whose v2 API remains open after `AuthEnable`.
///
/// A client asks for it with metadata, and gets it in fields that etcd's response lacks. So the report takes the
/// call's way through proxies, and needs no credentials of its own.
///
/// @param open the names of the members that let everybody write v2 keys
/// @param unchecked the names of those that did not tell
public record V2Report(List<String> open, List<String> unchecked) {
    /// The metadata that asks for the report, with the value `true`.
    public static final String METADATA = "muster-v2-report";

    private static final int PRESENT = 1000;
    private static final int OPEN = 1001;
    private static final int UNCHECKED = 1002;
    private static final int NOTICE = 1003;

    /// What a change of v3's users, roles or switch has removed or disabled in v2.
    public static List<String> notices(Message response) {
        return names(response.getUnknownFields().getField(NOTICE));
    }

    public static Message withNotices(Message response, List<String> notices) {
        UnknownFieldSet fields =
                UnknownFieldSet.newBuilder().addField(NOTICE, field(notices)).build();
        return response.toBuilder().mergeUnknownFields(fields).build();
    }

    /// Empty for a response of etcd or of a release before 0.3.0.
    public static Optional<V2Report> read(Message response) {
        UnknownFieldSet fields = response.getUnknownFields();
        return fields.hasField(PRESENT)
                ? Optional.of(new V2Report(names(fields.getField(OPEN)), names(fields.getField(UNCHECKED))))
                : Optional.empty();
    }

    public Message addTo(Message response) {
        UnknownFieldSet fields = UnknownFieldSet.newBuilder()
                .addField(PRESENT, Field.newBuilder().addVarint(1).build())
                .addField(OPEN, field(open))
                .addField(UNCHECKED, field(unchecked))
                .build();
        return response.toBuilder().mergeUnknownFields(fields).build();
    }

    private static List<String> names(Field field) {
        return field.getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }

    private static Field field(List<String> names) {
        Field.Builder field = Field.newBuilder();
        names.forEach(name -> field.addLengthDelimited(ByteString.copyFromUtf8(name)));
        return field.build();
    }
}
