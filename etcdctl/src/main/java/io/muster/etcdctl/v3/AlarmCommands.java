package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmResponse;

/// The `alarm` commands.
final class AlarmCommands {
    private AlarmCommands() {}

    static ExitCode list(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "alarm list command accepts no arguments");
        return print(run.printer(), run.client().call(AlarmRequest.getDefaultInstance(), AlarmResponse.class));
    }

    static ExitCode disarm(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "alarm disarm command accepts no arguments");
        V3Client client = run.client();
        var disarmed = AlarmResponse.newBuilder();
        AlarmResponse active = client.call(AlarmRequest.getDefaultInstance(), AlarmResponse.class);
        for (AlarmMember alarm : active.getAlarmsList()) {
            var request = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID())
                    .setAlarmValue(alarm.getAlarmValue());
            disarmed.addAllAlarms(
                    client.call(request.build(), AlarmResponse.class).getAlarmsList());
        }
        return print(run.printer(), disarmed.build());
    }

    private static ExitCode print(Printer out, AlarmResponse response) {
        out.response(response, () -> response.getAlarmsList().forEach(alarm -> out.line(text(alarm))), () -> {
            out.header(response.getHeader());
            for (AlarmMember alarm : response.getAlarmsList()) {
                out.unsigned("MemberID", alarm.getMemberID());
                out.field("AlarmType", alarm.getAlarm().name());
                out.line("");
            }
        });
        return ExitCode.OK;
    }

    private static String text(AlarmMember alarm) {
        return (alarm.getMemberID() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " ")
                + "alarm:" + alarm.getAlarm().name() + " ";
    }
}
