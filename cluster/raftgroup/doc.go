// Package raftgroup replicates a site's registry to all its nodes: one Raft group per site, over TLS, with log and
// snapshots on disk.
//
// [Start] opens a [Group]. Its methods (Assign, Release, PutDialog and so on) work at any node. The leader executes
// them, and other nodes forward them to the leader ([Forwarder]). A request whose response was lost is retried under
// the same id, and the registry applies it once. [Group.View] reads the node's local state, which may be stale; after
// [Group.Sync] it is current.
//
// If the site has no quorum, methods return [ErrNoQuorum] within Timing.RequestTimeout, or at once if that is already known. Callers then
// decide without the group. If an error also matches [ErrUnknownOutcome], the request may still be applied.
//
// # Members
//
// No node asks to join. The leader learns the live nodes from gossip (Config.Live), and [decide], a pure function, has
// the rules:
//
//   - A live node that is not a member becomes a non-voter. When it is stable and has caught up, it may become a voter.
//   - There are at most MaxVoters voters, and always an odd number. Two voters would survive no more than one does, and
//     lose their quorum more often.
//   - A live non-voter replaces a dead voter. Without a replacement the dead voter stays a member, because it may come
//     back. A node that has left is removed.
//
// A member is a node together with its disk. The id of the disk is part of the Raft server id, and is stored in the
// same file as the log and the votes. A node that comes back without its disk is a new member, and its earlier self is
// removed: a server that has forgotten its votes must not be taken for the one that gave them. For the same reason each
// connection names the server that it is for (by ALPN), and a server with another id refuses it. Addresses are looked
// up among the live nodes, so all nodes may restart with new addresses at once.
//
// In a partial partition, where two nodes lose each other and a third reaches both, the leader transfers leadership to
// a node that reaches all (parted.go).
//
// # Bootstrap
//
// Exactly one node may bootstrap the group: the first of Config.Seeds by name. It waits until all seeds are live, and
// confirm that none has been in a group. A group has an id. A node that is in another group is never added.
//
// # Fault tolerance
//
// A lost node is dead, or partitioned from most of the site. With its disk it comes back as before, at any address.
// Without its disk it comes back as a new member.
//
//	nodes      may be lost
//	1          none: it resumes after a restart, and bootstraps a new group if its disk is lost
//	2          the one that does not vote
//	3          any one
//	4          any one; after Timing.Dead a spare votes in its place, and the next may be lost
//	5          the same, with one more spare; with MaxVoters 5, any two at the same time
//
// In a site of two nodes, the founder is the voter at first. [Group.Leave] gives the vote to the other node;
// [Group.HandOver] does not. A site of three from which one was taken by [Group.Leave] or [Group.Remove] is a site of
// two.
//
// If most voters are gone or have lost their disks for good, nobody knows what was committed, and the group does not
// recover by itself. If one node is left, it can re-bootstrap the group ([Group.BeginAnew]). If several are left, stop
// them all, remove their directories, and start them with Seeds: they bootstrap a new group. The floor of
// [registry.Assign] keeps its epochs above those in the database.
//
// # Working with Raft 1.8
//
//   - Pre-vote is silently off if the transport lacks its method. So the library's own transport is used, unwrapped.
//   - VerifyLeader counts the responses of non-voters, so it proves nothing if there are some. Sync uses the log
//     instead, with one entry for all waiting callers.
//   - Pipelined replication can block for good after a peer has refused an entry, and heartbeats hide it. It is off.
//   - The address of a member is read without the lock under which it is written. So it is never changed here, and the
//     addresses of the live nodes are used.
//   - Replication goes on at full rate while there is nothing to replicate. [idleGate] holds those requests back.
//   - A failure to write a new term to disk would crash the process. [terms] makes Raft wait instead.
//   - A request that is in the state machine when Raft stops is never answered. Close waits for those first.
//
// One defect remains. A server votes only for voters that it knows. If the leader dies just when a promotion has
// reached the new voter and not the other one, these two elect nobody until the leader is back.
package raftgroup
