package lease

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// maxRecalls bounds how often leases are recalled for one stay. A second recall gets those that were granted during the first.
const maxRecalls = 3

// ErrHeld accompanies a refusal for lack of funds if a lease could not be recalled. The account may have the money.
var ErrHeld = errors.New("a node that does not answer holds a part of the funds")

// ReserveWithRecall runs a reservation in the database. While that is refused and the account has leases, it recalls them and retries.
func (k *Keeper) ReserveWithRecall(ctx context.Context, account store.AccountID, reserve func() error) error {
	for recalls := 0; ; recalls++ {
		err := reserve()
		short, refused := errors.AsType[*store.Shortage](err)
		if !refused || len(short.Holders) == 0 {
			return err
		}
		// The callers of a burst share a recall, so none of them may cancel it.
		missed := 0
		if recalls < maxRecalls {
			n, _, _ := k.recalling.Do(string(account), func() (any, error) {
				return k.recall(context.WithoutCancel(ctx), account, short.Holders), nil
			})
			if missed = n.(int); missed < len(short.Holders) {
				continue
			}
		}
		if missed > 0 && short.Reason == store.ErrInsufficientFunds && short.Available >= 0 { // else the money was taken out since
			return fmt.Errorf("%w: %w", ErrHeld, err)
		}
		return err
	}
}

// recallsAtOnce bounds the accounts whose leases Recall gets back at a time.
const recallsAtOnce = 16

// Recall takes back the leases of accounts whose funds were reduced, so that no node keeps promising money that is gone. An
// unreachable holder finds out at its next renewal.
func (k *Keeper) Recall(ctx context.Context, accounts ...store.AccountID) {
	holders, err := k.config.Store.LeaseHolders(ctx, accounts)
	if err != nil {
		k.config.Logger.Warn("lease recall failed", "accounts", len(accounts), "error", err)
		return
	}
	fanout.EachLimited(recallsAtOnce, slices.Collect(maps.Keys(holders)), func(account store.AccountID) {
		k.recall(ctx, account, holders[account])
	})
}

// recall asks the holders to yield, and updates the store on their behalf, because a holder may be unable to reach it. It returns how many
// leases are still held.
func (k *Keeper) recall(ctx context.Context, account store.AccountID, holders []store.LeaseHolder) (missed int) {
	answers := fanout.All(holders, func(holder store.LeaseHolder) store.LeaseRequest {
		answer, err := k.ask(ctx, holder, account)
		if err != nil {
			k.config.Logger.Debug("lease recall failed", "account", account, "holder", holder.Node, "error", err)
		}
		return answer
	})
	var requests []store.LeaseRequest
	for i, r := range answers {
		if r.Account == account && r.Holder == holders[i] {
			requests = append(requests, r)
		}
	}
	if len(requests) == 0 {
		return len(holders)
	}
	ctx, cancel := context.WithTimeout(ctx, k.config.Timeout)
	defer cancel()
	if _, err := k.config.Store.RenewLeases(ctx, requests); err != nil {
		k.config.Logger.Warn("failed to return recalled leases to the database", "account", account, "error", err)
		return len(holders)
	}
	return len(holders) - len(requests)
}

func (k *Keeper) ask(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
	if holder.Node == k.config.Self.Node || k.config.RemoteYield == nil {
		return k.Yield(ctx, holder, account)
	}
	ctx, cancel := context.WithTimeout(ctx, k.config.Timeout)
	defer cancel()
	return k.config.RemoteYield(ctx, holder, account)
}

// Yield gives up the unpromised part of a lease, and takes no new lease for a while. It returns the request that reports this to
// the database, which any node may send. It fails if holder is not this run of the node.
func (k *Keeper) Yield(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
	if holder != k.config.Self {
		return store.LeaseRequest{}, fmt.Errorf("yield a lease of run %d of node %s: %w", holder.Incarnation, holder.Node, store.ErrNotFound)
	}
	k.mu.Lock()
	k.stats.Recalls++
	request := k.yield(account)
	k.mu.Unlock()
	if request.Keep.IsZero() || k.config.Flush == nil || !k.config.Reachable() {
		return request, nil
	}
	// A promise that arrives after the request would count twice, and could refuse a stay that fits.
	ctx, cancel := context.WithTimeout(ctx, k.config.Timeout/2)
	defer cancel()
	k.config.Flush(ctx)
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.yield(account), nil
}

// yield needs the lock.
func (k *Keeper) yield(account store.AccountID) store.LeaseRequest {
	k.revision++
	return k.signed(account, k.entry(account).yield(k.config.Clock.Now(), k.revision))
}
