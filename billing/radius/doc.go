// Package radius is the client of an external billing system. It authorizes callers with RADIUS servers (RFC 2865), and
// sends them accounting for each stay (RFC 2866), with the attributes of Cisco's voice gateways. docs/integrator/radius.md lists
// the messages for operators.
//
//	Authorize ──► a server's response ──► Grant, ErrRefused, or ErrNoAnswer
//	Start, Update, Stop ──► the node's disk ──► a server has acknowledged it ──► removed
//
// # Servers
//
// The first server that responds is used. A request is retransmitted with growing timeouts ([Config].FirstWait), and
// then fails over to the next server. A server that has sent nothing in that time is marked down for a dead time
// ([Config].Rest), and new requests skip it. Meanwhile it is probed with Status-Server (RFC 5997), and is used again
// when it responds. If it does not support Status-Server, it gets one ordinary request after the dead time. If all
// servers are down, all are tried.
//
// Requests to a server use several source ports, with 256 identifiers each. If all are taken, a request waits for one
// until its context ends.
//
// # Records are not lost
//
// Start, Update and Stop return once the record is on disk ([wal.Log]). It stays there, across outages and restarts,
// until a server has acknowledged it. The records of one stay arrive in order, and do not wait for those of other
// stays. If several interim updates of a stay are queued, only the newest is sent. Acct-Delay-Time gives the age of a
// record.
//
// A server may get a record twice, if its response was lost or the node died before recording it. Both copies have the
// same Acct-Session-Id and Acct-Status-Type, by which servers detect duplicates.
//
// RADIUS has no way to reject an accounting record: the server just stays silent. If no server acknowledges a record
// for a day while other records are acknowledged, it is moved to the file unwanted.jsonl beside the log, counted, and
// logged as an error.
//
// # When the disk is full
//
// Once [Config].Log is three quarters full, Authorize fails with [wal.ErrFull], to leave room for the Stop records of
// active stays. At seven eighths, Start and Update fail, and the server learns of the stay from its Stop. If even a
// Stop does not fit, only the xDR in the database remains for billing.
package radius
