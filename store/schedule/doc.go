// Package schedule says when the conferences of a room take place: once or again and again, by the
// clock of a time zone. It is pure.
//
//	schedule.go   whether callers may come in, and when the next conference begins
//	rule.go       recurrence rules as people write them (RFC 5545, section 3.3.10)
//	series.go     the days that a rule gives, with a bound on the search; dayfilter.go has its BY parts
//	calendar.go   the event for a calendar; observances.go has its time zone
//	clock.go      which instant a clock means, on both sides of a change to or from summer time
//	validate.go   what a schedule may be
//	typed.go      dates as people type them
//
// Recurrences are counted by the clock: a conference at ten is at ten in summer and in winter.
package schedule
