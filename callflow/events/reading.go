package events

import (
	"cmp"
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
	// MaxReaders bounds the readers of one node.
	MaxReaders = 2048
	// Customers may have customerReaders of them, and each readersEach. The rest is the operator's.
	customerReaders, readersEach = 1536, 256
	// cursorEvery is how often an idle reader gets its cursor, because an old one might point to discarded events.
	cursorEvery = 10 * time.Second
	// gapTimeout is how long a reader waits for a node of its own site that may have its missing events.
	gapTimeout = 15 * time.Second
)

// Refusals of readers.
var (
	ErrTooMany = errors.New("this node has reached its limit of event readers; use another node")
	ErrStopped = errors.New("this node is shutting down; continue at another node")
)

// reader is a consumer of the stream.
type reader struct {
	endTurn  func() // may be called more than once
	hub      *Hub
	filter   Filter
	cursor   Cursor
	sink     Sink
	sentAt   time.Time
	gapSince map[string]time.Time // by site: start of the search for missing events
}

// Sink receives a reader's messages.
type Sink interface {
	// WriteText may block until Abandon.
	WriteText(messages ...[]byte) error // must not keep the messages
	Abandon(why string)
}

// Read sends the past events after a cursor, and then live ones, as JSON messages. It returns when ctx is done, the sink fails, allowed
// returns an error, or the node stops.
func (h *Hub) Read(ctx context.Context, f Filter, from Cursor, sink Sink, allowed func() error) error {
	defer context.AfterFunc(h.open, func() { sink.Abandon(ErrStopped.Error()) })()
	r := &reader{hub: h, filter: f, cursor: from, sink: sink, gapSince: map[string]time.Time{}}
	first, err := h.admit(r)
	if err != nil {
		return err
	}
	defer h.dismiss(r)
	if w := r.subscription(); first || len(w.Speakers) > 0 {
		h.followSites()
		h.subscribeEverywhere(w)
	}
	look := h.config.Clock.NewTicker(time.Second)
	defer look.Stop()
	for err = r.sendControl(TypeReady, nil); err == nil; {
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
			if h.config.Clock.Since(r.sentAt) >= cursorEvery {
				h.Subscribe(r.subscription())
				err = r.sendControl(TypeCursor, nil)
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-h.open.Done():
			return ErrStopped
		}
	}
	return err
}

// ReserveReader takes one of a customer's reader slots until release is called. The operator, whose id is empty, needs none.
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

// admit registers a reader, and reports whether other nodes may not have its subscription yet.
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

func (r *reader) subscription() Subscription {
	if slices.ContainsFunc(r.filter.Types, ofSpeaker) {
		return Subscription{Speakers: append(r.filter.Customers.IDs(), r.filter.Customer)}
	}
	return Subscription{}
}

// logs returns the logs of all sites.
func (h *Hub) logs() map[string]*log {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := maps.Clone(h.others)
	all[h.config.Site] = h.own
	return all
}

// catchUp sends one page of each site, and reports whether there may be more.
func (r *reader) catchUp() (behind bool, err error) {
	defer r.endTurn()
	for site, l := range r.hub.logs() {
		ask := PageRequest{Place: r.cursor.places[site], Since: r.cursor.since, Customer: r.filter.scope().Customer()}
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
		if err := r.sendPage(site, page); err != nil {
			return false, err
		}
		behind = behind || len(page.Events) == pageSize || page.Numbers != nil || borrowed && len(page.Events) > 0
	}
	return behind, nil
}

// seek finds the page with the smallest gap before it. It returns false if waiting may help, as for an unreachable site.
func (r *reader) seek(site string, ask PageRequest, have Page) (Page, bool) {
	page, sure := r.hub.older(site, ask, have)
	now := r.hub.config.Clock.Now()
	r.gapSince[site] = cmp.Or(r.gapSince[site], now)
	if !sure && (site != r.hub.config.Site || now.Sub(r.gapSince[site]) < gapTimeout) {
		return page, false
	}
	delete(r.gapSince, site)
	return page, true
}

// messageBatch has the messages of one page.
type messageBatch struct {
	text     []byte
	messages [][]byte // parts of text
}

// batches are reused, because each reader formats each event, and every garbage collection can delay audio.
var batches = sync.Pool{New: func() any { return new(messageBatch) }}

func (r *reader) sendPage(site string, page Page) error {
	r.cursor.places[site] = page.Place
	if !page.Gap.IsZero() {
		if err := r.sendControl(TypeLost, Lost{Site: site, Until: page.Gap.UTC()}); err != nil {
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
			name, _ = json.Marshal(site) // a string always encodes
			cursor = r.cursor.without(site) + lead(site, page.Era)
		}
		start := len(out.text)
		out.text = e.appendMessage(out.text, name, page.number(i), cursor)
		out.messages = append(out.messages, out.text[start:])
	}
	if len(out.messages) == 0 {
		return nil
	}
	defer time.AfterFunc(time.Millisecond, r.endTurn).Stop() // a blocked socket must not delay other readers
	r.sentAt = r.hub.config.Clock.Now()
	return r.sink.WriteText(out.messages...)
}

// Message is a message to a reader.
type Message struct {
	ID        store.EventID   `json:"id,omitempty" doc:"Of the event"`
	Type      store.EventType `json:"type"`
	Timestamp time.Time       `json:"timestamp,omitzero" doc:"When it happened, by the clock of its node"`
	Site      string          `json:"site,omitempty"`
	Sequence  uint64          `json:"sequence,omitempty" doc:"Its number among all events of its site"`
	Cursor    string          `json:"cursor" doc:"Pass it in a new request to resume after this message"`
	Data      json.RawMessage `json:"data,omitempty"`
}

// appendMessage appends a Message. It encodes by hand, because each of perhaps a thousand readers has its own cursor.
func (e *Event) appendMessage(b, site []byte, number uint64, cursor string) []byte {
	b = append(append(append(append(b, `{"id":"`...), e.ID...), `","type":"`...), e.Type...)
	b = e.At.AppendFormat(append(b, `","timestamp":"`...), time.RFC3339Nano)
	b = strconv.AppendUint(append(append(append(b, `","site":`...), site...), `,"sequence":`...), number, 10)
	b = strconv.AppendUint(append(append(b, `,"cursor":"`...), cursor...), number+1, 10)
	return append(append(append(b, `","data":`...), e.Data...), '}')
}

// sendControl sends a message about the stream itself.
func (r *reader) sendControl(t store.EventType, data any) error {
	m := Message{Type: t, Cursor: r.cursor.String()}
	if data != nil {
		m.Data, _ = json.Marshal(data) // a Lost always encodes
	}
	text, _ := json.Marshal(m)
	r.sentAt = r.hub.config.Clock.Now()
	return r.sink.WriteText(text)
}

// Own returns this node's retained events of its site, from a place on.
func (h *Hub) Own(from Place) (page Page, next Place) {
	page = h.own.read(PageRequest{Place: from})
	return page, page.end()
}

// Archived returns a customer's events from a place on that Own no longer has.
func (h *Hub) Archived(customer store.CustomerID, from Place) (events []*Event) {
	for {
		page := h.own.read(PageRequest{Place: from, Customer: customer})
		if page.Numbers == nil {
			return events
		}
		events, from = append(events, page.Events...), page.end()
	}
}
