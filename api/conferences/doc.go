// Package conferences has the operations on conferences, their participants and breakout rooms.
//
// Commands go to the [backend.Focus] of the hosting node. While the database is unavailable, all nodes are queried for their
// conferences and participants (running.go). They are also queried for records that have not reached the database yet (unrecorded.go).
package conferences
