// Package personaldata finds the records of a phone number, a user or a customer in the office state, to export or erase them.
// Each node deletes the audio of voice mail with its record.
package personaldata
