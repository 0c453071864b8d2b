package store

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// HoldID identifies a Hold.
type HoldID string

// NewHoldID returns a new id.
func NewHoldID() HoldID { return HoldID(newID()) }

// MaxHolds bounds the holds of a database, because pruning and erasures read them all.
const MaxHolds = 1000

// Hold is a legal hold: it keeps the records of a customer or of a number from pruning and from erasures. Only operators know of it.
type Hold struct {
	ID         HoldID
	CustomerID CustomerID
	// Notations are those in which records may have the number, beginning with the international one. They are stored, because the
	// node that prunes may be in another country.
	Notations []string
	Reason    string
	CreatedAt time.Time
}

// Number is empty for a hold on a customer.
func (h Hold) Number() string {
	if len(h.Notations) == 0 {
		return ""
	}
	return h.Notations[0]
}

func (h Hold) Validate() error {
	if (h.CustomerID == "") == (h.Number() == "") {
		return fmt.Errorf("%w hold: name either a customer or a number", ErrInvalid)
	}
	if strings.HasPrefix(h.Number(), "+0") { // it would miss the records that have the international form
		return invalid("number", h.Number()[1:], "write it with + and its country code, or set the nodes' country")
	}
	return first(identified("id of a hold", h.ID), needed("reason", h.Reason))
}

// Holds stores the holds. Each change outdates the PruningLease. A customer or a number may have several, one for each case.
type Holds interface {
	// AddHold also works for a removed customer. ErrConflict: there are MaxHolds.
	AddHold(ctx context.Context, h Hold) error
	// ListHolds returns all, the oldest first.
	ListHolds(ctx context.Context) ([]Hold, error)
	RemoveHold(ctx context.Context, id HoldID) error
}
