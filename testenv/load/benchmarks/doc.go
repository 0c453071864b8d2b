// Command benchmarks runs the loads and tests behind BENCHMARKS.md, and writes its tables. scripts/benchmarks starts it.
//
//	sections.go  the loads and the table of each section
//	run.go       builds the executables, and runs a load
//	machine.go   whether the machine is idle, and its description
//	table.go     fills a table with medians, and puts it into the page
package main
