package serviceaddress

import (
	"context"
	"slices"
)

// A node's setting may change while the node is stopped and another node serves the old addresses. These stay in the lease, beside the
// new ones, until no call uses them.

// revise returns the addresses that the lease should have, the home's present ones first. The error says why one of those is missing.
func (l *lease) revise(ctx context.Context) (list []Address, refused error) {
	had := l.record.Addresses
	if !l.isOwn() {
		return l.withoutAbandoned(ctx, had), nil
	}
	list = l.config.Own
	if added := without(list, had); len(added) > 0 {
		if refused = l.conflict(l.home, added, true); refused != nil {
			list = without(list, added)
		}
	}
	return slices.Concat(list, slices.DeleteFunc(without(had, list), l.isIdle)), refused
}

// withoutAbandoned leaves out the idle addresses that their home has given up. A home without an address of their family cannot take
// the lease back to do that itself.
func (l *lease) withoutAbandoned(ctx context.Context, had []Address) []Address {
	if !slices.Contains(l.config.Live(), l.home) {
		return had
	}
	busy := slices.DeleteFunc(slices.Clone(had), l.isIdle)
	if len(busy) == len(had) {
		return had
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	own, err := l.config.AskOwn(ctx, l.home)
	if err != nil {
		return had
	}
	return without(had, without(had, slices.Concat(own, busy)))
}
