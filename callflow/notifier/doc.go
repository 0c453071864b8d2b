// Package notifier serves the subscriptions of SIP users to event packages (RFC 6665): busy lamps, presence, message waiting and
// conferences. A [Package] or [PolledPackage] only resolves names and renders documents. The [Service] does the rest.
//
// # Sending
//
// A subscription has no goroutine or timer, and no queue of documents. A change marks it, and it waits in the queue of its phone. Its
// document is rendered when its turn comes, and sent unless the phone has it already. So changes coalesce, and at most one NOTIFY is in
// flight for a subscription. A phone has a few in flight, and fewer while it does not answer. A NOTIFY without a response is repeated
// with the newest state; only a refusal such as 481 ends the subscription.
//
// # Failover
//
// Each subscription is a record of the site (package officestate) that names its owner, the node that sends its NOTIFYs. The owner
// changes when
//
//   - another node receives the refresh,
//   - the owner is dead, and its stand-in for registrations adopts the record,
//   - the service address that the phone talks to moves, or
//   - the phone does not answer, and has registered at another node.
//
// CSeq and version must never go backwards, and a write for each NOTIFY would cost too much. So the record has a ceiling, below which
// the owner counts freely, and the next owner begins there. A node that sees another owner in a record stops at once. While a partition
// hides that, the phone refuses the lower CSeq, and only a node with a Raft leader raises its own.
//
// The standby site has a copy of the records, and inherits them when it takes the site over. It begins at their ceilings too. A site
// that is only cut off fences its subscriptions by a leap above that, and the standby site gives up those that the phone refuses.
// A site that returns gets the records back, and begins at their ceilings in turn.
//
// # Files
//
//	package.go       the interfaces of event packages
//	service.go       the service and its periodic work
//	subscribe.go     SUBSCRIBE, and the limits
//	table.go         this node's subscriptions, by resource, user and phone
//	sending.go       NOTIFY
//	polling.go       queries the resources of polled packages
//	replication.go   the records, and changes of the owner
//	standby.go       the takeover by another site
//	handback.go      the return from there
//	reroute.go       finds a phone by its registration or its service address
//	resolve.go       follows renamed users and moved extensions
//	revoke.go        ends the subscriptions of removed users and old passwords
package notifier
