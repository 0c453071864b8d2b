// Package employees has the operations that treat a person and its SIP user as one entry. Each change writes both in one transaction.
// Packages people and sipusers have the operations on either alone, and on the settings that only one of them has.
package employees
