package io.muster.keyspace.server.simulation;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// A change of one compiled method, which takes a guard away.
///
/// @param type the name of the class; the factories also take one below `io.muster`
record Mutation(String type, String method, MethodTransform change) {
    private static final String ROOT = "io.muster.";

    boolean changes(MethodModel candidate) {
        return candidate.methodName().equalsString(method);
    }

    /// The method does nothing and returns this number, or null.
    static Mutation returns(String type, String method, int result) {
        return body(type, method, (code, body) -> {
            TypeKind kind =
                    TypeKind.from(code.parent().orElseThrow().methodTypeSymbol().returnType());
            if (kind == TypeKind.REFERENCE) {
                body.aconst_null();
            } else if (kind == TypeKind.LONG) {
                body.loadConstant((long) result);
            } else if (kind != TypeKind.VOID) {
                body.loadConstant(result);
            }
            body.return_(kind);
        });
    }

    /// The method returns an empty `Optional`.
    static Mutation returnsEmpty(String type, String method) {
        ClassDesc optional = ClassDesc.of("java.util.Optional");
        return body(type, method, code -> code.invokestatic(optional, "empty", MethodTypeDesc.of(optional))
                .areturn());
    }

    /// The method has this body instead.
    static Mutation body(String type, String method, Consumer<CodeBuilder> body) {
        return body(type, method, (_, changed) -> body.accept(changed));
    }

    /// A parameter of the type `long` is always zero.
    ///
    /// @param slot the first of its two places among the local variables
    static Mutation parameterIsZero(String type, String method, int slot) {
        return before(type, method, code -> code.lconst_0().lstore(slot));
    }

    /// The method begins with this code.
    static Mutation before(String type, String method, Consumer<CodeBuilder> prologue) {
        return body(type, method, (code, body) -> {
            prologue.accept(body);
            code.forEach(body);
        });
    }

    private static Mutation body(String type, String method, BiConsumer<CodeModel, CodeBuilder> change) {
        return new Mutation(fullName(type), method, (builder, element) -> {
            if (element instanceof CodeModel code) {
                builder.withCode(body -> change.accept(code, body));
            } else {
                builder.with(element);
            }
        });
    }

    /// A boolean or long field seems to be false or zero in that method.
    static Mutation fieldIsZero(String type, String method, String field) {
        return code(type, method, (builder, element) -> {
            if (element instanceof FieldInstruction read
                    && read.opcode() == Opcode.GETFIELD
                    && read.name().equalsString(field)) {
                builder.pop().loadConstant(read.type().equalsString("J") ? (ConstantDesc) 0L : (ConstantDesc) 0);
            } else {
                builder.with(element);
            }
        });
    }

    /// The method reads another field of the same type instead of this one.
    static Mutation fieldBecomes(String type, String method, String field, String other) {
        return code(type, method, (builder, element) -> {
            if (element instanceof FieldInstruction read
                    && read.opcode() == Opcode.GETFIELD
                    && read.name().equalsString(field)) {
                builder.getfield(read.owner().asSymbol(), other, read.typeSymbol());
            } else {
                builder.with(element);
            }
        });
    }

    /// The method leaves a reference field as it is.
    static Mutation fieldIsKept(String type, String method, String field) {
        return code(type, method, (builder, element) -> {
            if (element instanceof FieldInstruction write
                    && write.opcode() == Opcode.PUTFIELD
                    && write.name().equalsString(field)) {
                builder.pop2();
            } else {
                builder.with(element);
            }
        });
    }

    /// A call of an interface that returns a long returns zero.
    static Mutation callIsZero(String type, String method, String called) {
        return callBecomes(type, method, called, code -> code.pop().lconst_0());
    }

    /// Other code takes the operands of a call and leaves its result.
    static Mutation callBecomes(String type, String method, String called, Consumer<CodeBuilder> other) {
        return code(type, method, (builder, element) -> {
            if (element instanceof InvokeInstruction call && call.name().equalsString(called)) {
                other.accept(builder);
            } else {
                builder.with(element);
            }
        });
    }

    /// A check for one kind of object is passed by all.
    static Mutation anyInstance(String type, String method, String checked) {
        return code(type, method, (builder, element) -> {
            if (element instanceof TypeCheckInstruction check
                    && check.opcode() == Opcode.INSTANCEOF
                    && check.type().asInternalName().endsWith("/" + checked)) {
                builder.instanceOf(ClassDesc.of("java.lang.Object"));
            } else {
                builder.with(element);
            }
        });
    }

    private static String fullName(String type) {
        return type.startsWith("io.") ? type : ROOT + type;
    }

    private static Mutation code(String type, String method, CodeTransform change) {
        return new Mutation(fullName(type), method, MethodTransform.transformingCode(change));
    }
}
