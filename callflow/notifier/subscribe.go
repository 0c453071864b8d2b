package notifier

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Limits bound the new subscriptions at one node. Those that it takes over are exempt.
type Limits struct{ User, Customer, Node int }

// DefaultLimits are those of the product.
var DefaultLimits = Limits{User: 2_000, Customer: 50_000, Node: 200_000}

// probeAfter is how long a phone must have been silent before another phone's subscription makes us doubt it.
const probeAfter = time.Minute

// ServeSubscribe begins, refreshes or ends a subscription.
func (s *Service) ServeSubscribe(ctx context.Context, req *signaling.Subscribe) *signaling.Rejection {
	s.mu.Lock()
	key, r, found := s.table.unchallengedRefresh(req)
	s.mu.Unlock()
	if found {
		return s.accept(req, key, r)
	}
	ctx, cancel := s.node.StoreContext(ctx)
	defer cancel()
	user, rejection := s.config.Login(ctx, req.Origin, "SUBSCRIBE", req.Dialog.User())
	if rejection != nil {
		return rejection
	}
	pkg := s.packages[req.Dialog.Package()]
	if !req.Accepts(pkg.ContentType()) {
		return &signaling.Rejection{Status: 406, Headers: []signaling.Header{{Name: "Accept", Value: pkg.ContentType()}}}
	}
	account, err := s.config.Users.Account(ctx, store.Scope{}, user.AccountID)
	if err != nil {
		return &signaling.Rejection{Status: 503, RetryAfter: call.RetryAfter}
	}
	key, dialog, found := s.dialogOf(req.Dialog, account.CustomerID, user)
	if !found {
		return &signaling.Rejection{Status: 481}
	}
	r = record{Dialog: dialog, User: user.Username, Proof: registrar.ProofOf(user), Instance: s.instanceOf(user, req.Flow())}
	store.Confirm(ctx, func(ctx context.Context) (refused bool) { // again for a refresh, because an extension may have moved
		r.Resource, found = pkg.Resolve(ctx, user, account.CustomerID, dialog.User())
		return !found
	})
	if !found {
		s.endByKey(key, reasonNoResource)
		return &signaling.Rejection{Status: 404}
	}
	return s.accept(req, key, r)
}

// unchallengedRefresh returns the subscription that a request may refresh without a password: one to a polled package, by its own flow.
// Conference clients expect that, as they do within a call.
func (t *table) unchallengedRefresh(req *signaling.Subscribe) (_ officestate.Key, _ record, found bool) {
	sub := t.byID[req.Dialog.LocalTag]
	if sub == nil || sub.poller == nil {
		return officestate.Key{}, record{}, false
	}
	r := sub.record
	r.Dialog.Target, r.Inherited, r.Home = req.Dialog.Target, false, ""
	return sub.key, r, sameDialog(&r.Dialog, &req.Dialog) && r.Dialog.Flow == req.Dialog.Flow && req.Accepts(sub.pkg.ContentType())
}

func sameDialog(a, b *signaling.EventDialog) bool {
	return a.CallID == b.CallID && a.RemoteTag == b.RemoteTag && a.Package() == b.Package()
}

// accept answers an authorized request.
func (s *Service) accept(req *signaling.Subscribe, key officestate.Key, r record) *signaling.Rejection {
	r.Expires = s.node.Clock.Now().Add(req.Lasts).UTC()
	sub, rejection := s.admit(key, r, req.Dialog.LocalTag != "")
	if rejection != nil {
		return rejection
	}
	defer s.accepted(sub, req.Lasts)
	req.Accept(&r.Dialog)
	return nil
}

// accepted sends the NOTIFY that follows a 200.
func (s *Service) accepted(sub *subscription, lasts time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sub.accepting--
	if lasts == 0 {
		s.end(sub, reasonTimeout)
	}
	s.resend(sub)
}

// dialogOf returns the key and the dialog of a request's subscription, or false for a refresh of an unknown one.
func (s *Service) dialogOf(
	d signaling.EventDialog, customer store.CustomerID, user store.SIPUser,
) (_ officestate.Key, _ signaling.EventDialog, found bool) {
	if d.LocalTag == "" {
		// Our tag is derived, so that a request that is repeated after a lost response makes no second subscription, at any node.
		sum := sha256.Sum256([]byte(strings.Join([]string{string(customer), user.Key(), d.CallID, d.RemoteTag, d.Event, d.Entity}, "\n")))
		d.LocalTag = base32.StdEncoding.EncodeToString(sum[:15])
		return officestate.UserKey(customer, user, d.LocalTag), d, true
	}
	key := officestate.UserKey(customer, user, d.LocalTag)
	r, found := s.records.Get(key)
	known := r.Dialog
	known.Target, known.Flow = d.Target, d.Flow
	return key, known, found && sameDialog(&known, &d)
}

// admit makes this node the owner of a subscription.
func (s *Service) admit(key officestate.Key, r record, refresh bool) (*subscription, *signaling.Rejection) {
	s.mu.Lock()
	defer s.mu.Unlock()
	stored, exists := s.records.Get(key)
	switch {
	case s.stopped:
		return nil, &signaling.Rejection{Status: 503, RetryAfter: call.RetryAfter}
	case exists:
		r.First, r.Ceiling = stored.First, stored.Ceiling
	case refresh:
		return nil, &signaling.Rejection{Status: 481}
	default:
		s.probeDuplicates(key, &r)
		if rejection := s.checkLimits(key, &r); rejection != nil {
			return nil, rejection
		}
	}
	sub, err := s.own(key, r)
	if err != nil {
		s.table.drop(sub)
		_ = s.records.Delete(key) // that needs no room
		s.node.Logger.Debug("subscription refused", "user", r.User, "error", err)
		return nil, &signaling.Rejection{Status: 480, RetryAfter: time.Minute, Warning: "the site has no memory left for subscriptions"}
	}
	sub.accepting++
	sub.phone.hear(s.node.Clock.Now())
	if !exists && sub.poller != nil && len(s.table.polled) > maxPolled {
		s.end(sub, reasonRejected)
	}
	return sub, nil
}

// checkLimits makes room at a user's limit by ending a subscription whose phone is unreachable. The lock is held.
func (s *Service) checkLimits(key officestate.Key, r *record) *signaling.Rejection {
	refuse := func(status int, scope string, limit int) *signaling.Rejection {
		warning := fmt.Sprintf("the %s has reached its limit of %d subscriptions", scope, limit)
		s.node.Logger.Debug("subscription refused", "user", r.User, "reason", warning)
		return &signaling.Rejection{Status: status, RetryAfter: time.Minute, Warning: warning}
	}
	limits := s.config.Limits
	if user := s.table.subscribers[credentialsOf(key, r)]; user != nil && user.count >= limits.User {
		for sub := range user.subscriptions {
			if sub.phone.unanswered > 0 {
				s.forget(sub)
				return nil
			}
		}
		return refuse(480, "user", limits.User)
	}
	switch {
	case s.table.byCustomer[key.Customer] >= limits.Customer:
		return refuse(480, "customer", limits.Customer)
	case len(s.table.byID) >= limits.Node:
		return refuse(503, "node", limits.Node)
	}
	return nil
}

// probeDuplicates sends a NOTIFY in the user's other subscriptions to a resource. A phone that has restarted has forgotten them, and
// its 481 frees them long before they expire. The lock is held.
func (s *Service) probeDuplicates(key officestate.Key, r *record) {
	user := s.table.subscribers[credentialsOf(key, r)]
	if user == nil {
		return
	}
	contact, now := withoutParameters(r.Dialog.Target), s.node.Clock.Now()
	for sub := range user.subscriptions {
		if sub.Resource == r.Resource && sub.Dialog.Event == r.Dialog.Event &&
			(sub.phone.contact == contact || now.Sub(sub.phone.heard) > probeAfter) {
			s.resend(sub)
		}
	}
}

func (s *Service) endByKey(key officestate.Key, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub := s.table.byID[key.ID]; sub != nil {
		s.end(sub, reason)
	} else {
		_ = s.records.Delete(key) // a record of a site is only in memory
	}
}
