// Package chaoscommands has the commands of conclave chaos: they inject faults into a cluster while callers talk, and
// check the outcome. The packages under chaos do the work. The commands find scenarios, give each a system and a
// directory, and print the result.
//
// A run leaves in its directory:
//
//	report.html    for people: a timeline, the verdicts, the budgets
//	report.json    the same for tools, with all observations, for conclave chaos judge
//	scenario.yaml  the scenario that was run
//	NODE.log       the logs of the nodes
package chaoscommands
