// Package admin executes an operator's commands: drain a node or a site, remove a node, and override the verdict on
// another site.
//
// A command is an entry in the Raft log of its site (registry.AdminCommand). So it survives every node, needs no database, and
// reaches a node that was down before that node takes its first call. Each node applies its replica of the log (executor.go),
// and saves the applied commands in a file for a start without a quorum.
//
// A draining site names a standby site for its rooms (drain.go; package sites says what the standby does). Every site must
// know which sites are draining. A site pushes a change at once, and each site polls the others every 5 s and before it
// joins. Sites relay what they have learned, because the drained site may be down or may have lost its Raft log. A relayed
// command counts only if a node of the drained site has signed it (relay.go).
//
// The stop of a site's last node drains the site until a node returns, if it has a standby site (stopdrain.go).
//
// A removed node loses its Raft vote, and stays drained if it comes back (removal.go).
//
// Without a quorum, an override still reaches the live nodes, but does not survive their restart, and the error says so
// (override.go).
package admin
