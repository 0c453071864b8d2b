package websession

import (
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxSignOuts bounds a user's records. A further sign-out also ends the user's older sessions.
	maxSignOuts = 32
	// allOlder is the id of the record that does that. The others have the hash of a session.
	allOlder = "older"
)

// Session is a browser's session with the API.
type Session struct {
	Hash     string // of its secret
	Customer store.CustomerID
	Until    time.Time
	// Stored is set for a person's session, which is a token in the store. A SIP user's own is only signed.
	Stored bool
}

// SignOuts has the SIP users' own sessions that have ended before their time. Any goroutine may use it.
type SignOuts struct {
	table officestate.Table[string] // the session's Until, in Unix seconds
}

// NewSignOuts returns those in a node's office state.
func NewSignOuts(state *officestate.State) SignOuts {
	return SignOuts{officestate.NewTable[string](state, "sign-out", officestate.Durable)}
}

// Add ends a session of the user with a store.SIPUser.Key.
func (o SignOuts) Add(user string, s Session) error {
	key := officestate.Key{Customer: s.Customer, Owner: user, ID: s.Hash}
	if len(o.table.List(s.Customer, user)) >= maxSignOuts {
		key.ID = allOlder
	}
	return o.table.Put(key, strconv.FormatInt(s.Until.Unix(), 10), s.Until)
}

// Has reports whether a session has been ended.
func (o SignOuts) Has(user string, s Session) bool {
	for _, id := range []string{s.Hash, allOlder} {
		text, _ := o.table.Get(officestate.Key{Customer: s.Customer, Owner: user, ID: id})
		if until, err := strconv.ParseInt(text, 10, 64); err == nil && s.Until.Unix() <= until {
			return true
		}
	}
	return false
}
