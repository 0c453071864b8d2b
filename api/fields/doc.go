// Package fields describes each field of the catalogue once. A resource, such as accounts or rooms, has one [Table].
//
// The types of package v1 give a field its name, its Go type and its limits. Its entry here adds how people meet it. These are
// derived from the entry:
//
//   - its flag in the commands that add and edit the resource (cli/fieldflags.go)
//   - its column in the spreadsheet (package sheets)
//   - its input in the portal, with its limits (web/portal/tables.go)
//   - its key ([Field.Key]) and its row on the reference page, docs/operator/fields.md
//
// A test fails if a request has a field that its table lacks. docs/contributor/recipes.md says how to add a setting.
package fields
