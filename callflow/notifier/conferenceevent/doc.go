// Package conferenceevent serves SUBSCRIBE and NOTIFY for the conference event package (RFC 4575).
//
// A phone subscribes within its call to the conference that it is in (indialog.go). A SIP user subscribes outside any call to
// the conference URI of a room (room.go). The subscriber's node polls the focus once a second, wherever that is. Subscriptions
// do not fail over: the phone has to subscribe again.
package conferenceevent
