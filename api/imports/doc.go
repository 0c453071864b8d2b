// Package imports has the operations that export and import spreadsheets. It connects package sheets, which reads and writes the files,
// to the handlers of each resource.
package imports
