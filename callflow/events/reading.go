package events

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxReaders read at one node.
	MaxReaders = 2048
	// Customers may have customerReaders of them, and each readersEach. The rest is the operator's.
	customerReaders, readersEach = 1536, 256
	// cursorEvery is how often a reader who is told nothing gets its cursor: an old one might point at what is forgotten.
	cursorEvery = 10 * time.Second
	// doubtTime is how long a reader waits for a node of its own site that may have what it lacks.
	doubtTime = 15 * time.Second
)

// Refusals of readers.
var (
	ErrTooMany = errors.New("this node has reached its limit of event readers; use another node")
	ErrStopped = errors.New("this node is shutting down; continue at another node")
)

// reader is who follows the stream.
type reader struct {
	endTurn func() // may be called more than once
	hub     *Hub
	filter  Filter
	cursor  Cursor
	ear     Ear
	told    time.Time
	doubts  map[string]time.Time // since when it has been looking for missing events of a site
}

// Ear is where a reader's messages go.
type Ear interface {
	// WriteText may take its time, until Abandon.
	WriteText(messages ...[]byte) error // must not keep the messages
	Abandon(why string)
}

// Read tells what has happened after a cursor, and what happens, as messages in JSON. It returns when ctx is done, the ear fails,
// allowed says why the reader is not any more, or the node stops.
func (h *Hub) Read(ctx context.Context, f Filter, from Cursor, ear Ear, allowed func() error) error {
	defer context.AfterFunc(h.open, func() { ear.Abandon(ErrStopped.Error()) })()
	r := &reader{hub: h, filter: f, cursor: from, ear: ear, doubts: map[string]time.Time{}}
	first, err := h.admit(r)
	if err != nil {
		return err
	}
	defer h.dismiss(r)
	if w := r.wish(); first || len(w.Speakers) > 0 {
		h.followSites()
		h.wishEverywhere(w)
	}
	look := h.config.Clock.NewTicker(time.Second)
	defer look.Stop()
	for err = r.say(TypeReady, nil); err == nil; {
		if err := allowed(); err != nil {
			return err
		}
		if r.endTurn, err = h.turns.Wait(ctx, f.Customer); err != nil {
			return err
		}
		more := h.next()
		behind := false
		if behind, err = r.catchUp(); behind && ctx.Err() == nil || err != nil {
			continue
		}
		select {
		case <-more:
		case <-look.Chan():
			if h.config.Clock.Since(r.told) >= cursorEvery {
				h.Wish(r.wish())
				err = r.say(TypeCursor, nil)
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-h.open.Done():
			return ErrStopped
		}
	}
	return err
}

// ReserveReader takes one of a customer's places for readers, until release is called. The operator, whose id is empty, needs none.
func (h *Hub) ReserveReader(customer store.CustomerID) (release func(), err error) {
	if customer == "" {
		return func() {}, nil
	}
	switch release, err = h.places.Take(customer, 1); {
	case errors.Is(err, quota.ErrShare):
		return nil, fmt.Errorf("a customer may have %d event readers at one node; close one", readersEach)
	case err != nil:
		return nil, ErrTooMany
	}
	return release, nil
}

// admit says whether other nodes may not know yet that events are wanted.
func (h *Hub) admit(r *reader) (first bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.open.Err() != nil:
		return false, ErrStopped
	case len(h.readers) >= MaxReaders:
		return false, ErrTooMany
	}
	h.readers[r] = true
	h.tasks.Add(1)
	return len(h.readers) == 1 || h.own.end().Next <= 1, nil
}

func (h *Hub) dismiss(r *reader) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.readers, r)
	h.tasks.Done()
}

func (r *reader) wish() Wish {
	if slices.ContainsFunc(r.filter.Types, ofSpeaker) {
		return Wish{Speakers: append(r.filter.Customers.IDs(), r.filter.Customer)}
	}
	return Wish{}
}

// logs are those of all sites.
func (h *Hub) logs() map[string]*log {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := maps.Clone(h.others)
	all[h.config.Site] = h.own
	return all
}

// catchUp tells a page of each site, and says whether there may be more.
func (r *reader) catchUp() (behind bool, err error) {
	defer r.endTurn()
	for site, l := range r.hub.logs() {
		ask := Ask{Place: r.cursor.places[site], Since: r.cursor.since, Customer: r.filter.scope().Customer()}
		page, borrowed := l.read(ask), false
		if !page.Gap.IsZero() {
			r.endTurn()
			if page, borrowed = r.seek(site, ask, page); !borrowed {
				continue
			}
		}
		if page.Era == "" {
			continue
		}
		if err := r.tellPage(site, page); err != nil {
			return false, err
		}
		behind = behind || len(page.Events) == pageSize || page.Numbers != nil || borrowed && len(page.Events) > 0
	}
	return behind, nil
}

// seek finds the page with the least missing before it; false: it is worth waiting. A site that is out of reach is waited for.
func (r *reader) seek(site string, ask Ask, have Page) (Page, bool) {
	page, sure := r.hub.older(site, ask, have)
	now := r.hub.config.Clock.Now()
	if r.doubts[site].IsZero() {
		r.doubts[site] = now
	}
	if !sure && (site != r.hub.config.Site || now.Sub(r.doubts[site]) < doubtTime) {
		return page, false
	}
	delete(r.doubts, site)
	return page, true
}

// messageBatch has the messages of one page.
type messageBatch struct {
	text     []byte
	messages [][]byte // parts of text
}

// batches are reused, because each reader formats each event, and every garbage collection can delay audio.
var batches = sync.Pool{New: func() any { return new(messageBatch) }}

func (r *reader) tellPage(site string, page Page) error {
	if r.cursor.places[site] = page.Place; !page.Gap.IsZero() {
		if err := r.say(TypeLost, Lost{Site: site, Until: page.Gap.UTC()}); err != nil {
			return err
		}
	}
	r.cursor.places[site] = page.end()
	out := batches.Get().(*messageBatch)
	defer batches.Put(out)
	out.text, out.messages = out.text[:0], out.messages[:0]
	var name []byte
	var cursor string
	for i, e := range page.Events {
		if !r.filter.passes(e) {
			continue
		}
		if name == nil {
			name, _ = json.Marshal(site) // text cannot fail
			cursor = r.cursor.without(site) + lead(site, page.Era)
		}
		start := len(out.text)
		out.text = e.appendMessage(out.text, name, page.number(i), cursor)
		out.messages = append(out.messages, out.text[start:])
	}
	if len(out.messages) == 0 {
		return nil
	}
	defer time.AfterFunc(time.Millisecond, r.endTurn).Stop() // a socket that takes nothing keeps no other reader waiting
	r.told = r.hub.config.Clock.Now()
	return r.ear.WriteText(out.messages...)
}

// Message is what a reader gets.
type Message struct {
	ID        store.EventID   `json:"id,omitempty" doc:"Of the event"`
	Type      store.EventType `json:"type"`
	Timestamp time.Time       `json:"timestamp,omitzero" doc:"When it happened, by the clock of its node"`
	Site      string          `json:"site,omitempty"`
	Sequence  uint64          `json:"sequence,omitempty" doc:"Its number among all events of its site"`
	Cursor    string          `json:"cursor" doc:"Pass it in a new request to resume after this message"`
	Data      json.RawMessage `json:"data,omitempty"`
}

// appendMessage appends a Message. It is put together by hand, for each reader has its own cursor, and there may be a thousand.
func (e *Event) appendMessage(b, site []byte, number uint64, cursor string) []byte {
	b = append(append(append(append(b, `{"id":"`...), e.ID...), `","type":"`...), e.Type...)
	b = e.At.AppendFormat(append(b, `","timestamp":"`...), time.RFC3339Nano)
	b = strconv.AppendUint(append(append(append(b, `","site":`...), site...), `,"sequence":`...), number, 10)
	b = strconv.AppendUint(append(append(b, `,"cursor":"`...), cursor...), number+1, 10)
	return append(append(append(b, `","data":`...), e.Data...), '}')
}

// say tells something about the stream itself.
func (r *reader) say(t store.EventType, data any) error {
	m := Message{Type: t, Cursor: r.cursor.String()}
	if data != nil {
		m.Data, _ = json.Marshal(data) // a Lost cannot fail
	}
	text, _ := json.Marshal(m)
	r.told = r.hub.config.Clock.Now()
	return r.ear.WriteText(text)
}

// Own gives the events of this node's site from a place on, as far as this node has them.
func (h *Hub) Own(from Place) (page Page, next Place) {
	page = h.own.read(Ask{Place: from})
	return page, page.end()
}

// Archived returns a customer's events from a place on that Own has no more.
func (h *Hub) Archived(customer store.CustomerID, from Place) (events []*Event) {
	for {
		page := h.own.read(Ask{Place: from, Customer: customer})
		if page.Numbers == nil {
			return events
		}
		events, from = append(events, page.Events...), page.end()
	}
}
