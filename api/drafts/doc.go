// Package drafts runs edits of the catalogue on a [store.Draft], so that an import can run the handlers of single requests for all its
// rows, and save once.
package drafts
