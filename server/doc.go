// Package server wires a node together from its units, and runs it until it is told to stop. The units are the packages beside this one:
// storage, charging, audio, video, recordings, speech, integrations, observers, office, clustering, callfailover and web.
//
//	node.go, run.go       New opens the units and binds all ports; Run runs their components
//	config.go             the settings of a node and their validation
//	calls.go, sip.go      the call core with its applications; the SIP endpoint, whose certificates tls.go reads
//	cluster.go, drain.go  the services for other nodes; drain and graceful shutdown
//	api.go, web.go        the REST API's dependencies; the HTTP routes
//	trusted_networks.go   networks that are exempt from SIP rate limits
//	readiness.go          /readyz; health.go has /healthz, startup.go both during a slow start
//	status.go             the node's status for operators; metrics*.go for Prometheus
//	security_warnings.go  warns of settings that expose data or secrets
//
// New fails before anything is served, so a port in use or a wrong setting is an error at startup.
//
// If a component ends early, the node stops. A stopping node of a cluster refuses new calls and moves its conferences to other nodes. It
// waits up to 10 s for the callers to follow, transfers the Raft leadership, and then hands over its calls one by one (package custody).
package server
