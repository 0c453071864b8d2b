package callflow

import (
	"context"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/callflow/conferenceinfo"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// A room has a conference URI (RFC 4579): sip:ID@NODE, with its id. SIP users of the room's account call it to be in without
// a code, and subscribe to it to watch the room's conferences. For others there is nothing at such a URI.

const (
	// maxVisits is how many subscriptions of such users a node has at most.
	maxVisits = 1000
	// searchPause is the time between two looks for a conference that has not begun.
	searchPause = 5 * time.Second
)

// visits are the subscriptions.
type visits struct {
	mu   sync.Mutex
	list map[string]*visit // by Subscription.ID
}

// visit is one of them.
type visit struct {
	watch
	room  store.Room
	busy  bool
	began bool               // a conference was told of
	at    store.Place        // where that is
	in    store.ConferenceID // which it is; empty: none is known
	next  time.Time          // the next look
}

// roomBy finds the room of a conference URI, if the SIP user may use it.
func (e *Engine) roomBy(ctx context.Context, id, user string) (store.Room, bool) {
	if uuid.Validate(id) != nil {
		return store.Room{}, false
	}
	room, err := e.config.Catalogue.Room(ctx, store.Scope{}, store.RoomID(id))
	if err != nil {
		return room, false
	}
	u, err := e.config.Catalogue.SIPUser(ctx, e.config.Realm, user)
	return room, err == nil && u.AccountID == room.AccountID
}

// ServeSubscribe has a SIP user watch the conferences of a room.
func (e *Engine) ServeSubscribe(ctx context.Context, v signaling.Visitor) (signaling.Watcher, *signaling.Rejection) {
	ctx, cancel := e.forStore(ctx)
	defer cancel()
	user, refused := e.logIn(ctx, v.Origin, "SUBSCRIBE", v.User())
	if refused != nil {
		return nil, refused
	}
	room, rightful := e.roomBy(ctx, v.User(), user.Username)
	if !rightful {
		return nil, &signaling.Rejection{Status: 404}
	}
	return visitor{e, room}, nil
}

// visitor is told of a subscription to a room.
type visitor struct {
	engine *Engine
	room   store.Room
}

// Watch takes one that begins, goes on or ends.
func (v visitor) Watch(s *signaling.Subscription) bool {
	list := &v.engine.visits
	list.mu.Lock()
	defer list.mu.Unlock()
	now := list.list[s.ID]
	switch {
	case now != nil:
		now.Subscription = s
	case len(list.list) >= maxVisits:
		return false
	default:
		if list.list == nil {
			list.list = map[string]*visit{}
		}
		now = &visit{watch: watch{Subscription: s, teller: conferenceinfo.Teller{Entity: s.Entity}}, room: v.room}
		list.list[s.ID] = now
	}
	now.renewed, now.next = true, time.Time{}
	v.engine.visit(now)
	return true
}

// tellVisitors has all told what has changed.
func (e *Engine) tellVisitors() {
	e.visits.mu.Lock()
	defer e.visits.mu.Unlock()
	for _, v := range e.visits.list {
		e.visit(v)
	}
}

// visit looks at the conference for one, if nobody does so already. The lock is held.
func (e *Engine) visit(v *visit) {
	now := e.config.Clock.Now()
	if v.busy || now.Before(v.next) && now.Before(v.Until) || !e.enlist() {
		return
	}
	defer e.gone.Done()
	s, renewed := v.Subscription, v.renewed
	v.busy, v.renewed = true, false
	e.inform(func(ctx context.Context) {
		defer e.visited(v)
		conf := e.conferenceOf(ctx, v)
		if conf == nil && v.began {
			v.over = true
			s.End(ctx, "noresource", nil)
			return
		}
		v.began = conf != nil
		v.tell(ctx, s, conf, renewed, now)
	})
}

// visited: it has been told.
func (e *Engine) visited(v *visit) {
	e.visits.mu.Lock()
	defer e.visits.mu.Unlock()
	v.busy = false
	switch {
	case v.over:
		delete(e.visits.list, v.ID)
	case v.renewed:
		e.visit(v)
	case v.in == "":
		v.next = e.config.Clock.Now().Add(searchPause)
	}
}

// conferenceOf is the conference of the room that is visited; nil: there is none.
func (e *Engine) conferenceOf(ctx context.Context, v *visit) *conferenceinfo.Conference {
	if v.in != "" {
		if conf := e.seen(ctx, v.at, conference.Question{Conference: v.in}); conf != nil {
			return conf
		}
		v.in = "" // it has ended, or moved
	}
	nodes := []store.Place{e.config.Place}
	if e.config.Foci != nil {
		nodes = append(nodes, e.config.Foci.Others()...)
	}
	for _, node := range nodes {
		for _, c := range e.running(ctx, node, conference.Question{Room: v.room.ID}) {
			if c.Row.Kind == store.KindMain || v.in == "" { // rather the main one than that of a site by itself
				v.at, v.in = node, c.Row.ID
			}
		}
	}
	if v.in == "" {
		return nil
	}
	return e.seen(ctx, v.at, conference.Question{Conference: v.in})
}
