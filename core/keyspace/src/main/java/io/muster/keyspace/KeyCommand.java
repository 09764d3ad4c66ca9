package io.muster.keyspace;

/// A command about keys, as clients send it. Its outcome is an [Outcome].
public sealed interface KeyCommand extends Command
        permits Command.Create,
                Command.CreateInOrder,
                Command.Set,
                Command.Update,
                Command.CompareAndSwap,
                Command.Delete,
                Command.CompareAndDelete {}
