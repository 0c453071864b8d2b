// Package compare runs the headline loads on two builds of Conclave, and reports the ratios.
//
// Each load gets a new `conclave dev` with default settings on one CPU. The builds take turns, so that a change in the machine's
// speed affects both.
//
//	loads.go   start, memory, calls, audio and registrations
//	burst.go   the largest burst of callers who all get in
//	report.go  medians, ratios, and the verdict
package compare
