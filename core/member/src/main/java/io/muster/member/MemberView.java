package io.muster.member;

/// All that the APIs can ask of a running member. A class that needs only one of its parts takes that part.
public interface MemberView extends MemberStores, MemberAdministration {}
