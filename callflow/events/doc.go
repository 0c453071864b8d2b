// Package events is the stream of what happens to calls, conferences, queues and balances.
//
// A node gives its events to the Raft log of its site. That numbers them, and all nodes of the site keep the last ones
// in memory. So a reader can go on at any node, also when the one that wrote an event is gone. Nodes with readers follow
// the other sites by asking a node there.
//
//	event.go       an event, and which ones a reader wants
//	data.go        what each type of event tells
//	conferences.go events of conferences, speakers and charges
//	hub.go         a node's part, and whether anybody wants events
//	publishing.go  from this node into the order of its site
//	log.go         the last events of one site
//	archive.go     each customer's last events among those that have left a log
//	following.go   the events of other sites
//	reading.go     one reader
//	cursor.go      how far it has come at each site
//
// A site makes no events until somebody has asked for them once. Nothing waits for a reader: one that is too slow is
// told what it has lost.
package events
