package io.muster.api.v2;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.muster.common.admission.Audience;
import io.muster.common.os.Reason;
import io.muster.http.server.Routes;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;

/// The profiles below `/debug/pprof`, as with `--enable-pprof` of etcd, but as text: a virtual machine has no
/// profiles that `go tool pprof` can read.
final class ProfilesApi {
    private static final String PREFIX = "/debug/pprof";

    private ProfilesApi() {}

    static void addTo(Routes routes) {
        serve(routes, "", ProfilesApi::index);
        serve(routes, "/", ProfilesApi::index);
        serve(routes, "/cmdline", context -> Routes.text(context, 200, String.join("\0", DebugVars.commandLine())));
        serve(routes, "/goroutine", context -> Routes.text(context, 200, threads()));
        serve(routes, "/threadcreate", context -> Routes.text(context, 200, threads()));
        serve(routes, "/heap", context -> Routes.text(context, 200, diagnosis("gcClassHistogram")));
        serve(routes, "/profile", ProfilesApi::refuse);
        serve(routes, "/trace", ProfilesApi::refuse);
    }

    private static void serve(Routes routes, String path, Handler handler) {
        routes.serve(PREFIX + path, "GET", Audience.ADMIN, handler);
    }

    private static void index(Context context) {
        Routes.text(context, 200, """
                /debug/pprof/

                cmdline       how this process was started
                goroutine     what each thread does now
                threadcreate  the same
                heap          live objects by class, after a collection that stops the process for a moment
                """);
    }

    private static void refuse(Context context) {
        Routes.text(
                context,
                501,
                "profiles over time are not available here; run the server with a JDK 25 and record them with jcmd "
                        + ProcessHandle.current().pid() + " JFR.start\n");
    }

    private static String threads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.dumpAllThreads(true, true))
                .map(ProfilesApi::describe)
                .collect(Collectors.joining("\n"));
    }

    // The text of `ThreadInfo` itself ends after eight frames.
    private static String describe(ThreadInfo thread) {
        StringBuilder text = new StringBuilder("\"" + thread.getThreadName() + "\" " + thread.getThreadState());
        if (thread.getLockName() != null) {
            text.append(" on ").append(thread.getLockName());
        }
        if (thread.getLockOwnerName() != null) {
            text.append(" held by \"").append(thread.getLockOwnerName()).append('"');
        }
        text.append('\n');
        for (StackTraceElement frame : thread.getStackTrace()) {
            text.append("    at ").append(frame).append('\n');
        }
        return text.toString();
    }

    private static String diagnosis(String operation) {
        try {
            Object text = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            operation,
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
            return String.valueOf(text);
        } catch (JMException e) {
            return "this virtual machine does not provide it: " + Reason.of(e) + "\n";
        }
    }
}
