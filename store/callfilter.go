package store

import "time"

// CallFilter selects calls; zero fields select all.
type CallFilter struct {
	// Number are the forms that the number of the caller or the called one may end in, such as 4989123456
	// and 089123456, all with the same end. If no call has a number that ends so, those are found that have
	// it elsewhere in it.
	Number []string
	// ByOperator lets Number match withheld numbers, even in one customer's scope.
	ByOperator bool
	// User selects the calls of a SIP user's phones. Records without Call.User are found by its name.
	User   *SIPUser
	Room   RoomID // that the caller was in
	Causes []ReleaseCause
	Status StatusRange // of the final response to the INVITE
	Open   bool        // only calls in progress
	// Unasked excludes calls that only got a digest challenge, which phones retry with credentials.
	Unasked  bool
	From, To time.Time // StartedAt in [From, To)
}

// StatusRange are SIP statuses from First to Last; the zero value: any.
type StatusRange struct{ First, Last int }
