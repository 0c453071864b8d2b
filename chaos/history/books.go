package history

import (
	"slices"
	"time"
)

// Books are the database's contents after the run, read by SQL once the nodes have delivered everything.
type Books struct {
	Rooms    []Room    `json:"rooms,omitempty"`
	Stays    []Stay    `json:"stays,omitempty"`
	Accounts []Account `json:"accounts,omitempty"`
	Tariff   Tariff    `json:"tariff,omitzero"`
	// Entries are those of the ledger that belong to no stay, without the opening balance.
	Entries []Entry `json:"entries,omitempty"`
}

// Tariff is the price that the run has set: each second costs the same, and there is a minimum length.
type Tariff struct {
	PerMinute int64         `json:"perMinute"` // in millionths
	Minimum   time.Duration `json:"minimum"`
}

// Entry is an entry of the ledger.
type Entry struct {
	Reason string `json:"reason"`
	Amount int64  `json:"amount"` // in millionths
}

// Payment is a top-up, refund or adjustment, as the client of the API knows it.
type Payment struct {
	Entry           // that it should make; its reason is unique in the run
	Kind  string    `json:"kind"`
	Node  string    `json:"node"`
	Sent  time.Time `json:"sent"`
	// Failure is empty if the API acknowledged it. Otherwise it may have been booked or not.
	Failure string `json:"failure,omitempty"`
}

// Room is a room. Callers, tenures and stays name it by any of its codes.
type Room struct {
	Name  string   `json:"name"`
	Codes []string `json:"codes"` // of guests first, then of hosts
	Home  string   `json:"home"`  // the site where its conference runs when all is well
	// Grace is how long its callers may continue without a moderator; 0: they need none.
	Grace time.Duration `json:"grace,omitempty"`
	// Recorded: all its conferences are.
	Recorded bool `json:"recorded,omitempty"`
	// Bridge is set if the conferences of partitioned sites merge afterwards.
	Bridge bool `json:"bridge,omitempty"`
}

// Stay is a caller's time in a room, for which its owner pays.
type Stay struct {
	ID        string    `json:"id"`
	SIPCallID string    `json:"sipCallID"` // of the caller's call
	From      string    `json:"from"`      // the number that it called from
	Room      string    `json:"room"`
	Node      string    `json:"node"` // that took the call, or has taken it over
	Joined    time.Time `json:"joined"`
	Left      time.Time `json:"left"` // zero: it is open
	// Seats are the conferences that it was in, one after the other.
	Seats  []Seat  `json:"seats,omitempty"`
	Record *Record `json:"record,omitempty"` // nil: there is none
}

// Seat is a caller's time in one conference.
type Seat struct {
	Conference string    `json:"conference"` // Tenure.ID
	From       time.Time `json:"from"`
	To         time.Time `json:"to"` // zero: still open
}

// Record is a stay's usage record. Money is in millionths of the currency unit.
type Record struct {
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended"`
	// Lasted is the charged duration, unaffected by clock changes; 0: unknown.
	Lasted  time.Duration `json:"lasted,omitempty"`
	Cause   string        `json:"cause"`
	Amount  int64         `json:"amount"`  // after any correction
	Charged int64         `json:"charged"` // debited in the ledger
	Entries int           `json:"entries"` // its ledger entries, except a correction
}

// Account is an account's money, in millionths of the currency's unit.
type Account struct {
	Name     string `json:"name"`
	Balance  int64  `json:"balance"`
	Ledger   int64  `json:"ledger"` // the sum of its entries
	Credit   int64  `json:"credit"` // how far the balance may go below 0
	Reserved int64  `json:"reserved"`
	Promised int64  `json:"promised"` // reserved by its open stays
}

// RoomOf is the name of the room that a code leads to, or else the code itself.
func (b Books) RoomOf(code string) string {
	for _, r := range b.Rooms {
		if slices.Contains(r.Codes, code) {
			return r.Name
		}
	}
	return code
}
