// Package pbx has the rules for a SIP user that is the trunk of a customer's PBX, as in SIPconnect: which calls come from it, which
// numbers it may present, and how many calls it may have.
//
// In all else a PBX is a SIP user, with that user's account, rights, transfers and failover. Package callflow admits its calls, and
// package outbound rings it.
package pbx
