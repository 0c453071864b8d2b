// Package sheets exports customers, accounts, rooms, access numbers, SIP users and contacts as CSV or XLSX, and imports them again.
//
// A [Kind] maps the columns of a spreadsheet to fields of the API's JSON (kinds.go). The package has no rules of its own
// about the objects: an export reads what the API lists, and an import turns each row into the body of an API request. So a row is
// validated, authorized and audited like any other request. Package api/imports supplies the operations as a [Source] and a [Target].
//
// An import has four steps:
//
//  1. [Parser] reads the file in a child process.
//  2. The heading row is found and the rows below it are read (headings.go, mapping.go, cells.go). Another phone system's user list is
//     translated (layouts.go, users.go, passwords.go, domains.go), and so is an address book (contacts.go, contactnumbers.go).
//  3. Each row is compared with the stored object, and its differences become a request (plan.go).
//  4. The requests run on one draft of the store, which is saved only if no row is rejected (import.go).
package sheets
