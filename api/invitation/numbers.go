package invitation

import (
	"context"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

const (
	maxNumbers = 20 // nobody reads more
	pageSize   = 500
)

// NumberLister is the store or its replica.
type NumberLister interface {
	ListAccessNumbers(ctx context.Context, s store.Scope, p store.Page) ([]store.AccessNumber, error)
}

// NumbersOf returns a room's dial-in numbers. Those for moderators exclude the room's own numbers, whose callers are guests.
func NumbersOf(ctx context.Context, from NumberLister, home telephone.Country, r store.Room, hosts bool) ([]Number, error) {
	var list []Number
	for page := (store.Page{Limit: pageSize}); ; {
		rows, err := from.ListAccessNumbers(ctx, store.Scope{CustomerID: r.CustomerID}, page)
		if err != nil {
			return nil, err
		}
		for _, n := range rows {
			own := n.RoomID == r.ID
			if n.Application != store.ApplicationConference || own && hosts || !own && (n.RoomID != "" || n.CodeSpace != r.CodeSpace) {
				continue
			}
			number := home.Stored(n.Number)
			written, country := number.Written()
			list = append(list, Number{Dial: number.String(), Written: written, Country: country, NoCode: own})
			if len(list) == maxNumbers {
				return list, nil
			}
		}
		if len(rows) < page.Limit {
			return list, nil
		}
		page.After = string(rows[len(rows)-1].ID)
	}
}
