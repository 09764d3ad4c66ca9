package io.muster.common.os;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;

/// The functions of the C library, for what Java does not offer.
public final class CLibrary {
    private CLibrary() {}

    // these calls are unsafe, so the command line of the program must allow them
    @SuppressWarnings("restricted")
    public static MethodHandle function(String name, MemoryLayout result, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
    }
}
