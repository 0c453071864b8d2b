package store

import "time"

// CallFilter selects calls; zero fields select all.
type CallFilter struct {
	// Number lists suffixes of the caller or called number, such as 4989123456 and 089123456, which all end alike. If no call matches a
	// suffix, they match anywhere in the number.
	Number []string
	// ByOperator lets Number match withheld numbers, even in one customer's scope.
	ByOperator bool
	// User selects the calls of a SIP user's phones. Records without Call.User are found by its name.
	User *SIPUser
	// Involving also selects the calls that have not reached such a phone: those to the user, and the refused ones in its name.
	Involving *OwnedUser
	// Key is a leg's id, a root id, or the SIP Call-ID of any of a leg's dialogs.
	Key    string
	Room   RoomID // that the caller was in
	Causes []ReleaseCause
	Status StatusRange // of the final response to the INVITE
	Open   bool        // only calls in progress
	// Unasked excludes calls that only got a digest challenge, which phones retry with credentials.
	Unasked  bool
	From, To time.Time // StartedAt in [From, To)
}

// StatusRange is the SIP statuses from First to Last. The zero value matches any.
type StatusRange struct{ First, Last int }
