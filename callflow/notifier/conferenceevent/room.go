package conferenceevent

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/notifier/conferenceinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxRoomSubscriptions is the limit for one node.
	maxRoomSubscriptions = 1000
	// searchInterval is the time between two searches for a conference that has not begun.
	searchInterval = 5 * time.Second
)

// roomSubscription follows the conference of a room. While notifying is set, a goroutine owns the fields below it.
type roomSubscription struct {
	subscriber
	room      store.RoomID
	next      time.Time
	notifying bool

	begun      bool // a conference has been reported
	node       store.Place
	conference store.ConferenceID // empty while none is known
}

// Room returns the watcher for an authorized subscription to a room's conference URI.
func (s *Service) Room(id store.RoomID) signaling.Watcher { return roomWatcher{s, id} }

type roomWatcher struct {
	service *Service
	room    store.RoomID
}

// Watch takes a subscription that begins, is renewed or ends.
func (w roomWatcher) Watch(sub *signaling.Subscription) bool {
	s := w.service
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.rooms[sub.ID]
	if r == nil {
		if len(s.rooms) >= maxRoomSubscriptions {
			return false
		}
		r = &roomSubscription{subscriber: newSubscriber(sub), room: w.room}
		s.rooms[sub.ID] = r
	}
	r.Subscription, r.renewed, r.next = sub, true, time.Time{}
	s.notify(r)
	return true
}

// Poll notifies the subscribers of rooms of changes.
func (s *Service) Poll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.rooms {
		s.notify(r)
	}
}

// notify starts a notification if one is due. The lock is held.
func (s *Service) notify(r *roomSubscription) {
	now := s.node.Clock.Now()
	if r.notifying || now.Before(r.next) && now.Before(r.Until) || !s.node.Tasks.TryAdd() {
		return
	}
	defer s.node.Tasks.Done()
	r.notifying = true
	sub, notify := r.Subscription, r.notifier(now)
	s.node.Tasks.Notify(func(ctx context.Context) {
		defer s.notified(r)
		conf := s.find(ctx, r)
		if conf == nil && r.begun {
			r.over = true
			sub.End(ctx, "noresource", nil)
			return
		}
		r.begun = conf != nil
		notify(ctx, conf)
	})
}

func (s *Service) notified(r *roomSubscription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.notifying = false
	switch {
	case r.over:
		delete(s.rooms, r.ID)
	case r.renewed:
		s.notify(r)
	case r.conference == "":
		r.next = s.node.Clock.Now().Add(searchInterval)
	}
}

// find returns the room's conference, or nil. It prefers the main conference to a local one.
func (s *Service) find(ctx context.Context, r *roomSubscription) *conferenceinfo.Conference {
	if r.conference != "" {
		if conf := s.conference(ctx, r.node, conference.Question{Conference: r.conference}); conf != nil {
			return conf
		}
		r.conference = "" // it has ended or moved
	}
	nodes := s.focus.Nodes()
	running := make([][]conference.Running, len(nodes))
	var asking sync.WaitGroup // in parallel, because the round trips would add up
	for i, node := range nodes {
		asking.Go(func() { running[i] = s.focus.Running(ctx, node, conference.Question{Room: r.room}) })
	}
	asking.Wait()
	for i, node := range nodes {
		for _, c := range running[i] {
			if c.Row.Kind == store.KindMain || r.conference == "" {
				r.node, r.conference = node, c.Row.ID
			}
		}
	}
	if r.conference == "" {
		return nil
	}
	return s.conference(ctx, r.node, conference.Question{Conference: r.conference})
}
