package presence

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// announcement is the last event about a user. Its JSON is the format between nodes.
type announcement struct {
	Presence
	Site string `json:"Site"` // that has emitted it
}

// announcer emits presence.changed. Every node sees every change, and only the leader of one site emits it. It records what it has
// emitted, so that the next leader neither repeats nor misses a change. A user without a record is offline.
type announcer struct {
	service *Service
	last    officestate.Table[announcement] // by user name
	emit    func(context.Context, activity.Party, Presence)
	work    chan struct{} // of size 1

	mu      sync.Mutex
	pending map[activity.Party]bool
}

func newAnnouncer(s *Service) *announcer {
	a := &announcer{
		service: s, last: officestate.NewTable[announcement](s.config.State, "presence.announcement", officestate.Cluster),
		work: make(chan struct{}, 1), pending: map[activity.Party]bool{},
	}
	a.emit = a.emitEvent
	// Another site may have announced an outdated state. The correction waits for the next poll, which paces two sites that disagree.
	a.last.Watch(func(k officestate.Key) { a.add(activity.Party{Customer: k.Customer, Name: k.Owner}) })
	return a
}

// check has a user's presence compared with the last announcement. It does not block.
func (a *announcer) check(user activity.Party) {
	a.add(user)
	a.wake()
}

// checkAll is for a new leader.
func (a *announcer) checkAll() {
	for _, user := range a.service.registrations.users() {
		a.add(user)
	}
	for _, e := range a.last.List("", "") {
		a.add(activity.Party{Customer: e.Customer, Name: e.Owner})
	}
}

func (a *announcer) add(user activity.Party) {
	if a.service.leads.Load() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.pending[user] = true
	}
}

func (a *announcer) wake() {
	pacing.Wake(a.work)
}

func (a *announcer) run(ctx context.Context) {
	for {
		select {
		case <-a.work:
			a.flush(ctx)
		case <-ctx.Done():
			return
		}
	}
}

func (a *announcer) flush(ctx context.Context) {
	a.mu.Lock()
	users := a.pending
	a.pending = map[activity.Party]bool{}
	a.mu.Unlock()
	for user := range users {
		if a.service.leads.Load() && ctx.Err() == nil {
			a.announce(ctx, user)
		}
	}
}

func (a *announcer) announce(ctx context.Context, user activity.Party) {
	node, key := a.service.config.Node, officestate.Key{Customer: user.Customer, Owner: user.Name}
	last, found := a.last.Get(key)
	if !found {
		last.Status = Offline
	}
	now := a.service.of(user)
	if now == last.Presence || a.siteOf(user, last) != node.Place.Site {
		return
	}
	var err error
	if now == (Presence{Status: Offline}) {
		err = a.last.Delete(key)
	} else {
		err = a.last.Put(key, announcement{now, node.Place.Site}, time.Time{})
	}
	if err != nil {
		node.Logger.Error("recording a presence event failed", "user", user.Name, "error", err)
	}
	a.emit(ctx, user, now)
}

// siteOf returns the site that emits a user's events. It is none if the user is registered only beyond a partition: that user seems
// offline here, but nothing has changed, and the other site's events arrive after the repair.
func (a *announcer) siteOf(user activity.Party, last announcement) string {
	reachable, at := *a.service.sites.Load(), a.service.registrations.of(user)
	for _, site := range reachable {
		if slices.ContainsFunc(at, func(r registered) bool { return r.ID == site }) {
			return site
		}
	}
	switch {
	case len(at) > 0:
		return ""
	case slices.Contains(reachable, last.Site):
		return last.Site
	}
	return reachable[0]
}

func (a *announcer) emitEvent(ctx context.Context, user activity.Party, p Presence) {
	c := a.service.config
	ctx, cancel := c.Node.StoreContext(directory.Local(ctx))
	defer cancel()
	data := events.Presence{CustomerID: user.Customer, Username: user.Name, Status: string(p.Status), Note: p.Note}
	if u, customer := c.Directory.User(ctx, user.Name); customer == user.Customer { // unless it has been removed
		data.AccountID, data.Extension = u.AccountID, u.Extension
	}
	c.Node.Tracing.Events.Emit(store.EventPresenceChanged, events.About{Customer: user.Customer, Account: data.AccountID}, data)
}
