// Package server wires a node together from its units, and runs it until it is told to stop. Protocols and decisions belong to the
// packages of their subjects. Each unit has a subfolder:
//
//	storage, dbfailover       the database with its replica and journal; its failover
//	clustering, callfailover  gossip, RPC and Raft; the ways in which calls leave a node
//	charging                  billing
//	audio, video              media ports and links
//	recordings, speech        the recorder and its files; speech recognition
//	office                    the office phone system
//	integrations, observers   events, webhooks and e-mail; OpenTelemetry and SIP capture
//	listeners                 the HTTP servers
//
// The other subfolders are:
//
//	settings, flagvalue  the table of all settings; parsers for their values
//	component            runs the long-lived parts of a node
//	hostaddress          finds the machine's own and public addresses
//	demo, devmode        the demo data of conclave dev, and the developer's access to it
//	simulation           tests up to 100 nodes in one process
//
// The main files are:
//
//	startup.go, run.go    New opens the units and binds all ports; Run runs their components
//	config.go             the settings of a node and their validation
//	calls.go, sip.go      the call core with its applications; the SIP endpoint, whose certificates tls.go reads
//	cluster.go, drain.go  the services for other nodes; drain and graceful shutdown
//	api.go, web.go        the REST API's dependencies; the HTTP routes
//	readiness.go          /readyz; health.go has /healthz, slowstart.go both during a slow start
//	status.go             the node's status for operators; metrics*.go for Prometheus
//
// New fails before anything is served, so a port in use or a wrong setting is an error at startup.
//
// If a component ends early, the node stops. A stopping node of a cluster refuses new calls and moves its conferences to other nodes. It
// waits up to 10 s for the callers to follow, transfers the Raft leadership, and then hands over its calls one by one (package custody).
package server
