// Package events is the event stream of calls, conferences, queues, balances and presence.
//
// A node publishes its events to the Raft log of its site, which numbers them. Every node of the site keeps the latest
// events in memory, so a reader can resume at any node, even if the node that wrote an event has failed. A node with
// readers fetches the events of other sites by RPC.
//
//	event.go       an event, and a reader's filter
//	data.go        the payload of each event type
//	conferences.go events of conferences and charges
//	speakers.go    events of speakers
//	hub.go         a node's hub
//	demand.go      whether the site has readers, which decides how long events gather
//	failures.go    tells readers that a node has failed, and may have lost events
//	publishing.go  batches this node's events into the Raft log
//	log.go         the latest events of one site
//	archive.go     each customer's latest events among those evicted from a log
//	following.go   fetches the events of other sites
//	rpc.go         serves them to other sites
//	reading.go     one reader
//	erasure.go     removes personal data from the logs
//	cursor.go      a reader's position at each site
//
// Publishers never wait for a reader: a slow reader gets a stream.lost message for the events that it has missed.
package events
