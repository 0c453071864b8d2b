package browser

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

// meetings are the conferences in which this node has pages.
type meetings struct {
	mu   sync.Mutex
	byID map[store.ConferenceID]*meeting
}

// meeting lets a node query a conference once for all its pages there. Any goroutine may use it.
type meeting struct {
	id       store.ConferenceID
	focus    store.Place
	customer store.CustomerID
	room     store.RoomID
	pages    int // guarded by meetings.mu

	chat     textlog.Log
	fetched  atomic.Uint64 // the textlog.Cursor in the focus's log
	restored atomic.Bool   // the chat has been carried into the next conference

	signals        textlog.Signals
	signalsFetched atomic.Uint64 // the textlog.Cursor in the focus's signals

	mu    sync.Mutex
	query *rosterQuery
}

type rosterQuery struct {
	at          time.Time
	once        sync.Once
	roster      *roster.Roster // nil if the query has failed
	views       rosterViews
	hasChat     bool
	hasSignals  bool
	maxFileSize int64
}

// join counts a page. leave must follow.
func (ms *meetings) join(id store.ConferenceID, node store.Place, customer store.CustomerID, room store.RoomID) *meeting {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	if ms.byID == nil {
		ms.byID = map[store.ConferenceID]*meeting{}
	}
	if ms.byID[id] == nil {
		ms.byID[id] = &meeting{id: id, focus: node, customer: customer, room: room}
	}
	ms.byID[id].pages++
	return ms.byID[id]
}

func (ms *meetings) leave(m *meeting) {
	ms.mu.Lock()
	defer ms.mu.Unlock()
	m.pages--
	if m.pages == 0 {
		delete(ms.byID, m.id)
	}
}

// recent returns a query that is recent enough, or a new one.
func (m *meeting) recent(now time.Time) *rosterQuery {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.query == nil || now.Sub(m.query.at) >= updateInterval {
		m.query = &rosterQuery{at: now}
	}
	return m.query
}

// poll fetches a conference's roster, new chat messages and signals. It returns nil unless the roster has the viewer.
func (s *Service) poll(ctx context.Context, m *meeting, viewer store.ParticipantID) *rosterQuery {
	if viewer == "" {
		return nil
	}
	q := m.recent(s.node.Clock.Now())
	q.once.Do(func() {
		ctx, cancel := context.WithTimeout(ctx, focus.RPCTimeout)
		defer cancel()
		found := s.config.Focus.Running(ctx, m.focus, conference.Query{
			Conference: m.id, ChatAfter: new(textlog.Cursor(m.fetched.Load())), SignalsAfter: new(textlog.Cursor(m.signalsFetched.Load())),
		})
		if len(found) != 1 {
			return
		}
		if chat := found[0].Chat; chat != nil {
			m.chat.Merge(chat.Messages...)
			m.fetched.Store(uint64(chat.Next))
			q.hasChat, q.maxFileSize = true, s.config.Files.MaxSize()
		}
		if batch := found[0].Signals; batch != nil {
			for _, signal := range batch.Signals {
				_ = m.signals.Post(s.node.Clock.Now(), signal) // in a flood a reaction is lost, and a private message is sent again
			}
			m.signalsFetched.Store(uint64(batch.Next))
			q.hasSignals = s.offersSignals()
		}
		if history, err := conference.History(found[0].Events); err == nil {
			q.roster = roster.Replay(history)
			q.views.speakers, q.views.statuses = found[0].Speakers, found[0].Statuses
		}
	})
	if q.roster == nil || q.roster.Member(viewer) == nil {
		return nil
	}
	return q
}
