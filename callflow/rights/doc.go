// Package rights decides who may do what with a call, and who pays for it. It is pure: [Decide] reads only its [Request].
//
//	phone, transfer, forwarding ──┐
//	queue, menu, room             ├──► Request{Actor, Action, Call, Target} ──► Decide ──► Grant{Payer, Marks}, or a Refusal
//	application, API, switchboard ┘
//
// A request does not say by which of these ways it has come. So an actor cannot gain a right, or another payer, by choosing another
// way. The callers of Decide only collect facts, and have no rules of their own.
//
// The actor stays with its request until the last call that the request causes. It travels in commands between nodes, and in the
// checkpoint of a call whose dial verb has yet to run. A forwarding is a new request: its actor is the user or the group that has set it.
//
// Three other checks surround the decision:
//
//   - Before it, the actor has authenticated, and its store.Scope has hidden the objects of other customers.
//   - After it, package gate checks the payer's funds, destinations and limits.
//   - Inside a conference, package roster decides what its participants may do to one another.
package rights
