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
//	originate.go, invitation.go   the steps above, and the request; refusal.go maps their errors
//	request.go, facts.go          the invitation and the catalogue as the dial plan sees them
//	attempt.go                    one call until its answer, and the ringing of a carrier
//	endpoint.go, inside.go        the ringing of a URI or a registered phone; of one of our own numbers
//	emergency.go                  the second leg of an emergency call or its callback
//	ims.go                        the ringing of a call that returns to an S-CSCF
//	fork.go, branch.go            rings all phones of a user, each from its own node
//	ringlimit.go                  the end of a fork's ring time
//	sleepers.go                   holds the branch of a mobile app until a push has woken it
//	report.go                     a branch's reports to its fork, through stalls and partitions
//	group.go, agent.go            rings a group's members, and calls its fallback; offers a queue's agent one call at a time
//	hours.go                      sends a call on by opening hours
//	winner.go, pickup.go          the one answer that counts; an inbound call that answers in a phone's place
//	claim.go                      an answer for a queued or parked caller who has failed over
//	redirect.go                   follows the 3xx of a phone or a SIP host
//	remote.go, deflect.go         commands to a phone that rings: answer, and send the call elsewhere
//	forwarding.go                 applies a user's forwarding, do not disturb and mailbox
//	mobile.go, confirmation.go    a user's mobile as a branch of its fork; the key with which it accepts
//	progress.go                   passes provisional responses on to the caller, from any node
//	appstate.go                   the carrier and the credentials that a customer application chooses
//	reroute.go                    hands a call to an edge or to another site
//	watch.go                      ends a call that two nodes share when one of them is lost
//	callout.go, connect.go        calls that a conference asks for; click to call
//	transfer.go                   the call to the target of a transfer
package outbound
