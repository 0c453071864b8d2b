// Package forwarding holds each SIP user's call forwarding and do not disturb. The settings are durable records of package
// officestate, so phones change them without the database, and every node applies them.
//
// Package outbound applies the settings to calls, and package forwardcodes changes them by feature code.
package forwarding
