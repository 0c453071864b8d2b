package events

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Types of a reader's control messages.
const (
	TypeReady  store.EventType = "stream.ready"  // all later events will be delivered
	TypeCursor store.EventType = "stream.cursor" // no matching event has occurred
	TypeLost   store.EventType = "stream.lost"   // its data is a Lost
)

// noCustomer marks a loss of events that only operators read.
const noCustomer store.CustomerID = "none"

// About identifies the subjects of an event.
type About struct {
	Customer store.CustomerID `json:"Customer,omitempty"` // empty: only for operators
	Account  store.AccountID  `json:"Account,omitempty"`
	Payer    store.AccountID  `json:"Payer,omitempty"` // as in callinfo.Call
	// From and To are those of its call, without a plus sign.
	From string `json:"From,omitempty"`
	To   string `json:"To,omitempty"`
}

// Event is an entry of the event stream.
type Event struct {
	ID   store.EventID   `json:"ID"`
	Type store.EventType `json:"Type"`
	At   time.Time       `json:"At"`
	About
	Data json.RawMessage `json:"Data"`
}

// Filter selects a reader's events. An empty field matches all.
type Filter struct {
	Customer  store.CustomerID
	Customers store.CustomerSet // of a reseller; both fields are then those of its store.Scope
	Account   store.AccountID
	Numbers   []string          // forms of one number
	Types     []store.EventType // none: all but those of speakers and captions
}

func (f Filter) scope() store.Scope {
	return store.Scope{CustomerID: f.Customer, Customers: f.Customers}
}

func (f Filter) passes(e *Event) bool {
	switch {
	case e.Type == typeStopMarker:
		return false
	case e.Type == TypeLost: // without a customer it concerns everybody
		return e.Customer == "" || f.scope().Covers(e.Customer, "")
	case !f.scope().Covers(e.Customer, "") && !fault.Planted(fault.EventsShared), f.Account != "" && f.Account != e.Account && f.Account != e.Payer:
		return false
	case len(f.Numbers) > 0 && !slices.Contains(f.Numbers, e.From) && !slices.Contains(f.Numbers, e.To):
		return false
	case len(f.Types) == 0:
		return !ofSpeaker(e.Type) && e.Type != store.EventCaptionAdded
	}
	return slices.Contains(f.Types, e.Type)
}

func ofSpeaker(t store.EventType) bool {
	return t == store.EventSpeakerStarted || t == store.EventSpeakerStopped
}

// Types resolves words to event types. A word is a type, or the first part of several. The error is store.ErrInvalid.
func Types(words []string) (types []store.EventType, err error) {
	for _, word := range words {
		word = strings.TrimSuffix(strings.ToLower(strings.TrimSpace(word)), ".*")
		had := len(types)
		var groups []string
		for _, k := range Kinds() {
			group, _, _ := strings.Cut(string(k.Type), ".")
			if word == string(k.Type) || word == group {
				types = append(types, k.Type)
			}
			groups = append(groups, group)
		}
		if len(types) == had {
			return nil, fmt.Errorf("%w event type %.64q: use a type such as call.ended, or one of the groups %s", store.ErrInvalid, word,
				strings.Join(slices.Compact(groups), ", "))
		}
	}
	return types, nil
}
