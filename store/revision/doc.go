// Package revision describes a committed change of the configuration, so that it can be made again in a database that has lost it.
//
// A [Revision] has the rows that one transaction has changed, as they were before and after, with its audit entries. The database
// numbers revisions while their rows are locked, so the numbers order all changes of a row, whatever the clocks say.
//
// [Layout.Merge] decides what a replay does to one row. It changes only the fields that the revision has changed, and only if no later
// revision has. The package does no I/O: store/sqlstore records and applies revisions, and store/journal retains them.
package revision
