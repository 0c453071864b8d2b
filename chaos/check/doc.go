// Package check decides from the history of a run whether Conclave kept its promises. It is pure: a history and time
// budgets go in, verdicts come out.
//
// The main files are:
//
//	check.go       all checks, and their verdicts
//	budgets.go     the allowed duration of each disruption
//	ownership.go   one focus per epoch, one main conference, local ones only in a partition
//	linear.go      focus lookups are linearizable
//	books.go       records and money
//	story.go       the users' episodes beside the model's states
//	table.go       the manual's failover table, applied to their calls
//	world.go       the indexed history; fault.go: the disruptions that a fault excuses
//	unseen.go      checks that found nothing to check, although they should have
//	saturation.go  which violations are inconclusive, because the machine was saturated
//
// # Who should hear whom
//
// Two callers in one conference should hear each other, unless one is listen-only. The database says which conference a
// caller is in. After a partition, each side has a conference, and callers are expected to hear their own side only;
// another check judges whether there may be two conferences. If the database does not know some callers, they are
// judged only while their room has a single conference.
//
// # What is not a violation
//
// An audio gap has the budget of the faults that were active where it was heard: at the sites and nodes of both
// callers. Faults at the focus count only for a joining caller, and at the end of a pause. Nothing is promised to a
// caller whose node fails together with the majority of its site. Periods in which the listening machine stalled are
// not judged.
//
// A check that found nothing to check reports Checked as 0, which proves nothing. If there should have been something,
// that is a violation (unseen.go).
package check
