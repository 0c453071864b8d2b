// Package walk generates random scenarios, and shrinks those that fail.
//
// [Random] is a walk over the menu of faults. The same seed and size give the same scenario, which can be written to
// a file and run again. [Narrow] cuts one violation's episode and faults out of a run. [Shrink] removes faults from a scenario
// as long as it still fails, as in delta debugging (Zeller and Hildebrandt, 2002). [Capacity] finds the size that a machine carries.
//
// All are pure: a function that is passed in runs the scenarios.
package walk
