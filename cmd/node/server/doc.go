// Package server wires a node together and runs it until it is told to stop.
//
//	node.go, run.go       New creates all parts and binds all ports; Run runs them
//	parts.go              starts parts in order, and stops them in reverse
//	config.go             the settings of a node and their validation
//	database*.go          the database, its local replica and the journal; a distant database; database failover
//	billing.go            billing and RADIUS
//	api.go, web.go        the REST API's dependencies; the HTTP routes
//	tls.go                certificates for HTTPS and SIP over TLS
//	drain.go              drain and graceful shutdown
//	overload.go           applies the decisions of media/overload
//	trusted_networks.go   networks that are exempt from SIP rate limits
//	readiness.go          /readyz; health.go has /healthz, startup.go both during a slow start
//	status.go             the node's status for operators
//	metrics*.go           Prometheus metrics
//	security_warnings.go  warns of settings that expose data or secrets
//	seed.go               the demo data of conclave dev
//
// New fails before anything is served, so a port in use or a wrong setting is an error at startup. If the database is
// unavailable then, the node starts from the local replica of its last run.
//
// Run starts one goroutine for each part. A part may rely on the parts before it until it has ended. If one ends early, the
// node stops. A stopping node of a cluster refuses new calls and moves its conferences to other nodes. It waits up to 10 s
// for the callers to follow, transfers the Raft leadership, and then hands over its calls one by one (package custody).
package server
