// Package phonebook has the operations on a customer's contacts and blocked callers. docs/customer/phone-book.md is its manual.
//
// Calls meet them in callflow/blockedcallers.go and callflow/directory, and phones in office/provisioning and office/colleagues.
package phonebook
