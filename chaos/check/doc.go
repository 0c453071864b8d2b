// Package check decides from the history of a run whether Conclave kept its promises. It is pure: a history and time
// budgets go in, verdicts come out.
//
//	check.go       all checks, and their verdicts
//	budgets.go     the allowed duration of each disruption
//	ownership.go   one focus per epoch, one main conference, local ones only in a partition
//	linear.go      focus lookups are linearizable
//	calls.go       an answered call gets into its room, and stays there
//	audio.go       audio gaps, one-way calls, silent calls
//	privacy.go     callers who must not be heard
//	pauses.go      the effects of mutes and holds
//	books.go       records and money
//	load.go        refusals, offline credit and late usage records under load
//	story.go       the users' episodes beside the model's states
//	table.go       the manual's failover table, applied to their calls
//	steps.go       their steps, and their dropped calls
//	conversations.go  their audio; lamps.go: their lamps; charges.go: their usage records
//	totals.go      failed and dropped calls, and seconds billed wrongly
//	ledger.go      the ledger against the logs of callers and payers
//	database.go    after a promotion or a restore: replay, alarm, fencing
//	recordings.go  recordings can be played
//	world.go       the indexed history; fault.go: the disruptions that a fault excuses
//	unseen.go      checks that found nothing to check, although they should have
//	machine.go     periods in which the test machine stalled
//	saturation.go  which violations are inconclusive, because the machine was saturated
//	figures.go     the budgets beside the measurements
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
