// Package usersettings holds the settings of each SIP user. They are records of package officestate, so they change without the
// database, and every node has them.
//
// [Forwarding] has call forwarding and do not disturb, which are durable. Package outbound applies them to calls, and package codes
// changes them by feature code.
//
// [SpeedDials] holds the destinations that a SIP user reaches by a short code: its own speed dials, and the one that it has dialled last.
// The dial plan resolves the codes, and the speed dials that a customer's users share are in store.Office.
package usersettings
