// Package emergency admits emergency calls and their callbacks.
//
// Both are ordinary two-party calls with a [store.Emergency], which only this package makes: for a SIP user who has shown its password
// and dialled a number with an emergency route, and for a trusted network's call to the number that such a call has presented. Each
// later gate reads that mark, so it works at any node and after a failover.
//
// Overload control decides before the password is known. So an INVITE that looks urgent is admitted first, at a bounded rate, and
// meets the node's limits afterwards unless it has proved to be so.
//
//	service.go       the admission of both kinds of call
//	priority.go      which INVITEs go first, and each user's and customer's share of that
//	phone.go         the location, country and callback number of a phone
//	pidf.go          writes a location; ownlocation.go checks that which a phone sends
//	part.go          the callback window and the failure of a call
//	notice.go        tells programs and the front desk
//	announcement.go  tells a caller to use another phone
package emergency
