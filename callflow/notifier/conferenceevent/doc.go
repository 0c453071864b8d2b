// Package conferenceevent is the conference event package (RFC 4575). The subscriber's node polls the focus, wherever that is.
//
// A SIP user subscribes to a room's URI through the notifier (room.go). A caller needs no password, and subscribes to the conference
// that it is in; that subscription is a part of its call, and does not fail over (indialog.go).
package conferenceevent
