// Package trunk places outbound calls through SIP trunks, and fails over from one carrier to the next.
//
// The main files are:
//
//	trunk.go    tries the carriers in order
//	request.go  the requests and the media profile that a carrier's settings ask for
//	routetable.go the route table: the carriers for a number, and the caller ID to present
//	health.go   carrier health: limits, failures, registration
//	unregister.go ends the registrations of carriers that were removed or changed
//	figures.go  counts attempts, delays and durations for each carrier
//	address.go  recognizes the addresses and certificates of carriers
//
// A carrier that does not respond at all times out after [SilentTime]. Package routing decides the order of the carriers,
// and when to try the next one.
package trunk
