// Package registry decides, for one site, which node is the focus of each room, which node owns each call, and which
// admin commands are in force.
//
// It is the state machine of the site's Raft group: no I/O, no clock, no goroutine, no lock. The same commands at the
// same log indexes give the same [State] on every node, bit for bit.
//
// A [Command] is a request id and an [Op]. [State.Apply] returns a [Result]. A refused command changes nothing, and
// Result.Refusal says why.
//
// The rules:
//
//   - A room has at most one [Assignment]. It ends with the run of its node, or when the database has seen a higher
//     epoch. It is replaced only if it has ended, or if the command names its epoch. So when two nodes request a room
//     at once, the first in the log wins, and the second gets the winner's assignment.
//   - Every epoch is higher than all earlier ones of this registry, at least the log index, and higher than the floor
//     that the command gives. The floor is the highest epoch in the database, in case all disks of the site were lost.
//   - A node is known by its [Instance]: name and incarnation. A higher incarnation ends the earlier one. A lower one
//     is refused as stale.
//   - An admin command ([AdminCommand]) holds until the next one of its kind and name. A draining node gets no rooms, however
//     often it restarts; nor does any node of a draining site. Commands about a site's drain have serial numbers, and
//     an older one changes nothing. A removed node ([RemoveNode]) also drains, and never votes.
//   - The version of a dialog only grows. Only its owner changes or drops it. Another node takes it over by naming the
//     owner that it knows.
//   - Events of calls are counted, each batch once ([Publish]). So all nodes give them the same numbers.
//   - A request id is applied once. The last [RequestWindow] requests of each node are remembered. An older one is
//     refused.
//
// limits.go bounds everything. The limits are part of the state machine: nodes with other limits would reach other
// states. So a changed limit is a new version, and goes through the log.
//
// Commands, results and snapshots begin with a version. An unknown version is an error. Every version that was ever
// written can still be read; testdata has samples.
package registry
