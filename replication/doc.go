// Package replication holds the state that every node of every site has in memory:
//
//	activity     live calls of SIP users, park slots and queues
//	officestate  records that phones change; the later write wins
//	feed         the changes of both, for other nodes to follow
//	officesync   the RPCs that follow them, also across sites
package replication
