// Package calllog serves a customer's call log, which has one entry for each call, and the reports that sum it.
//
// The log is not stored. Each request derives it from the records of the legs and their few store.CourseStep notes. So it costs an
// ordinary call no write, needs no agreement between the nodes that had the legs, and follows the retention and erasure of traces.
//
//	entry.go       turns the legs of one call into an entry; outcome.go says how it has ended
//	directory.go   names users and groups
//	filter.go      selects entries
//	reader.go      reads them page by page, as the caller may see them
//	log.go         lists and exports them
//	report.go      sums them
package calllog
