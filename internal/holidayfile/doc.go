// Package holidayfile turns the events of a calendar file (iCalendar, RFC 5545) into the holidays of opening hours.
//
// An event that returns every year without an end or exceptions becomes one yearly holiday. Any other gives its dates of the next two
// years. An event that gives no holiday is reported with the reason.
//
//	parse.go   the file, and its limits
//	read.go    which events are used
//	event.go   when an event begins and ends on the office's clock
//	repeat.go  yearly recurrence
package holidayfile
