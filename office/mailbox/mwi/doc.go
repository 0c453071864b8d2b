// Package mwi lights the message lamps of phones: message waiting indication, RFC 3842.
//
// A phone that subscribes is served by package notifier. Many phones do not, and expect a NOTIFY outside any dialog. They get one when
// they register anew and when the counts change, but only once their mailbox has had a message.
package mwi
