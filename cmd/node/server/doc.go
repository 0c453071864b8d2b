// Package server puts a node together, and runs it until it is told to stop.
//
//	node.go                   New makes all parts and binds all ports; Run runs them
//	config.go                 the settings of a node, checked
//	parts.go                  starts parts in order, and stops them in reverse
//	data.go, money.go         database, local copy, journal; billing
//	distance.go               a database that is far away: leases, spare connections
//	readiness.go              whether callers can call; the steps of a stop
//	draining.go, relief.go    gives conferences away: by order, or for want of processor time
//	strain.go                 when new callers are refused, because audio would suffer
//	thrift.go                 when codecs save time, before that
//	trust.go                  which networks are trusted, as the call rules change
//	web.go, certificate.go    the servers for API, console, health and metrics; HTTPS
//	siptls.go                 the certificates of SIP over TLS
//	browsers.go               what links to rooms are signed by; TURN servers
//	strangers.go              how many may hold connections without a login
//	metrics.go                what the servers serve; *metrics.go: parts of the metrics
//	exposure.go               warns of what strangers could read or use
//
// New fails before anything is served, so a port in use or a wrong setting is an error at the
// start. If the database is away then, the node starts by the copy of its last run.
//
// Run starts one goroutine for each part. A part may rely on those before it until it has ended.
// If one ends early, the node stops. When it stops, a node of a cluster refuses new calls and
// gives its conferences to other nodes. It waits up to 10 s for the callers to follow, and hands
// the site's Raft lead over. Then it gives its calls away, one by one (package custody).
package server
