// Package signaling is a node's SIP user agent: it accepts INVITEs, originates calls, and keeps their dialogs. The code above
// it sees calls and SDP, and no SIP messages.
//
// # Layers
//
// github.com/emiago/sipgo provides the URI grammar, the message types, and the transaction state machines (RFC 3261
// section 17, RFC 6026). Four parts are our own, because those of sipgo v1.7.2 are not safe enough:
//
//   - The transport layer (transport.go, udp.go, tcp.go, tls.go, tlsclient.go, websocket.go; nodes.go has TLS between nodes, and
//     internal.go the flow by which a node calls itself). sipgo remembers every UDP source forever, sends at most 1,300
//     bytes by UDP, and closes a TCP listener after one failed accept.
//   - Parsing (message.go) and validation (check.go). sipgo reports a bad message, but neither chooses nor sends a response.
//   - The transaction tables (servertx.go, clienttx.go), to which dispatch.go passes the messages. sipgo handles each message
//     in its own goroutine, so an INFO can overtake the ACK before it, and its table is unbounded.
//   - Dialogs (dialog*.go). A dialog starts with an inbound call (invite.go, early.go, provisional.go), an outbound call
//     (dial.go, earlydialogs.go), or the state from another node after a failover (restore.go). dialogServer answers the peer's requests,
//     and dialogClient sends ours. alive.go and audit.go ask whether the peer still has the call.
//     redirect.go reads 3xx responses, refer.go and referral.go handle transfers, and subscribe.go a call's subscriptions.
//     strays.go passes requests on to the node that has their dialog, and service.go has the sockets of service addresses.
//     pending.go ends a call that was ringing at a lost node, and reason.go reads and writes Reason header fields.
//     register.go reads REGISTER requests, and register_serve.go answers most of them without a transaction.
//     flow.go finds the flow to a registered phone. outofdialog.go receives MESSAGE
//     and PUBLISH, and sends requests that create no dialog. events.go and notify.go serve the subscriptions of a Notifier,
//     whose dialogs are only data.
//
// # Targets
//
// Package sipdns finds the servers of a URI. To let NAPTR records choose the transport, give a host name without a port and
// without ;transport. INVITE, REGISTER and OPTIONS fail over to the next server after a 503, a transport error, or 4*T1 without
// a response, and a server that has failed is tried last for five minutes (targets.go). Requests in a dialog stay with the server
// that has answered, if the remote target resolves to it. Each request has digest credentials of its own (digest.go).
//
// # Ordering
//
// Each socket has one goroutine, which reads, validates and dispatches messages in order of arrival, and never blocks. Each
// dialog has a queue, and one goroutine while that is not empty (dialog_work.go). This goroutine handles the dialog's requests
// in order, and makes all calls to its DialogHandler. Requests wait for the ACK of our 2xx. A BYE does not, because a caller
// who hangs up may never send the ACK.
//
// # Full queues
//
//   - Requests of a dialog (64), and those that wait for an ACK (16): the response is 500 with Retry-After. An ACK is
//     dropped; we retransmit the 2xx, and the peer the ACK.
//   - Responses to one request of ours (16): further ones are dropped, and the peer retransmits them.
//   - SUBSCRIBEs for the Notifier (until three quarters of the transactions are in use): 503 with a random Retry-After.
//   - Transactions, unanswered INVITEs, dialogs, connections, sources: see [Limits].
//
// # Untrusted sources
//
// The source of a UDP datagram can be spoofed, so the endpoint must not amplify traffic. Responses go to the request's source
// address, and the rejection of an untrusted source is sent once, statelessly (servertx.go). A caller's Contact and
// Record-Route may name other hosts; requests to hosts that never respond are limited (dialog_route.go). An edge does not
// respond to scanners at all (scanners.go).
//
// # Not supported
//
// GRUU; outbound WebSocket connections.
//
// An INVITE with Max-Forwards 0 is accepted, since this is an endpoint (RFC 4475 section 3.3.11). Code that acts as a B2BUA
// for an INVITE must check Invite.MaxForwards, and reject with 483 when no hops are left.
//
// # Clocks
//
// Config.Clock and Config.T1 drive this package's own timers: the retransmission of a 2xx, the wait for its ACK, session
// timers, and glare. The timers of sipgo's transactions use the system clock, and their lengths are variables of its package.
package signaling
