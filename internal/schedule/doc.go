// Package schedule calculates when a room's conferences take place: once or recurring, in the local time of a time
// zone. It is pure.
//
//	schedule.go   whether callers may join, and when the next conference begins
//	rule.go       recurrence rules as people write them (RFC 5545, section 3.3.10)
//	series.go     the days that a rule gives, with a bound on the search; dayfilter.go has its BY parts
//	calendar.go   the event for a calendar; observances.go has its time zone
//	clock.go      converts local times to instants, across daylight saving changes
//	validate.go   validation
//	typed.go      dates as people type them
//
// Recurrences follow local time: a conference at ten is at ten in summer and in winter.
package schedule
