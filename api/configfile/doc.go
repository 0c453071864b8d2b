// Package configfile exports the configuration as YAML, and applies such files. docs/operator/configuration-file.md is its manual.
//
// It has no rules of its own about what may be configured, or by whom. It is a client of the API's other operations, which run with the
// caller's rights on a stage: a private copy of the configuration ([sqlstore.Stage]). An apply has these steps:
//
//  1. Read the files into entries (load.go; packages syntax and shape).
//  2. Copy the configuration that they concern to a stage (session.go), and list its objects (state.go).
//  3. Pair entries with objects (match.go), and send the requests that make them equal (reconcile.go, save.go).
//  4. List the objects again. Their differences are the report (report.go), so a dry run shows exactly what would be stored.
//  5. Unless it is a dry run or has errors, commit the stage in one transaction, and run the effects outside the database (apply.go).
//
// An export is step 2, and export.go.
//
// A [kind] describes one list of the file. Its fields are those of its table in package fields, so a new field needs only a value in testdata.
// A new resource needs a kind in one of the files kinds_*.go; coverage_test.go fails until it has one.
package configfile
