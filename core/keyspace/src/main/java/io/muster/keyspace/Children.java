package io.muster.keyspace;

import java.util.AbstractList;

/// The nodes below a directory. They are created whenever they are read, and are always equal. Stored, those
/// of a large directory would take as much memory as the keys themselves.
public abstract class Children extends AbstractList<Node> {}
