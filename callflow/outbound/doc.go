// Package outbound originates calls. [Dialer.Invite] is the only way to do that:
//
//	Invitation ──► dialplan ──► rights ──► identity ──► gate ──► ring ──► the call's application
//	               the target   the payer  caller ID    a permit
//
// An [Invitation] names the callee and the room that the call is for. The account pays from the answer on.
//
// Another node may end up making the call: the one at which a phone has registered, an edge, or a node of a site whose carriers
// are reachable. So the application is not passed as a value. Each node derives it from the invitation ([Config].Prepare).
//
// The main files are:
//
//	originate.go, invitation.go   the steps above, and the request; refusal.go maps their errors
//	request.go, facts.go          the invitation and the catalogue as the dial plan sees them
//	attempt.go                    one call until its answer, and the ringing of a carrier
//	endpoint.go, inside.go        the ringing of a URI or a registered phone; of one of our own numbers
//	fork.go, branch.go            rings all phones of a user, each from its own node
//	report.go                     a branch's reports to its fork, through stalls and partitions
//	winner.go, pickup.go          the one answer that counts; an inbound call that answers in a phone's place
//	forwarding.go                 applies a user's forwarding, do not disturb and mailbox
//	reroute.go                    hands a call to an edge or to another site
package outbound
