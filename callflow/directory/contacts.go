package directory

import (
	"context"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// maxContactName is in characters. An INVITE must fit a datagram, and no display shows more.
const maxContactName = 50

// ContactName returns the name that a customer's phone book has for a number, or "". Do not pass a withheld number, and show the name
// only within that customer.
func (d Directory) ContactName(ctx context.Context, c store.CustomerID, n telephone.Number) string {
	listings := n.Listings()
	if len(listings) == 0 {
		return ""
	}
	names, _ := d.ContactNames(ctx, c, listings) // the call goes on without a name
	for _, number := range listings {
		if name := []rune(names[number]); len(name) > 0 {
			return string(name[:min(len(name), maxContactName)])
		}
	}
	return ""
}
