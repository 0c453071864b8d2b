package conference

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// maxUnwritten is how many writes of a host's conferences may wait for the store.
// When that many do, commands to conferences wait too; audio does not.
const maxUnwritten = 4096

// historyGather lets events that follow at once, such as a start and the first joins, share one write.
const historyGather = 10 * time.Millisecond

// eventsAtOnce is how many events are enough for one write.
const eventsAtOnce = 256

// backlog holds the events of a host's conferences that wait for the store. Each list has a write in the outbox, which bounds them.
type backlog struct {
	mu    sync.Mutex
	lists [][]store.ConferenceEvent
}

func (b *backlog) add(list []store.ConferenceEvent) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lists = append(b.lists, list)
}

// take takes the oldest lists, whole.
func (b *backlog) take() (events []store.ConferenceEvent) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.lists) > 0 && len(events) < eventsAtOnce {
		events = append(events, b.lists[0]...)
		b.lists[0], b.lists = nil, b.lists[1:]
	}
	return events
}

// writeHistory queues events for the store. A write takes along those that have come since, which saves records.
func (h *Host) writeHistory(list []store.ConferenceEvent) {
	h.backlog.add(list)
	taken := sync.OnceValue(h.backlog.take) // the write may be tried again
	h.outbox.Put(outbox.Write{What: "conference events", Do: func(ctx context.Context) error {
		if len(taken()) == 0 {
			return nil
		}
		return h.config.Store.AppendConferenceEvents(ctx, taken())
	}})
}

// rows are a conference's events as the store keeps them, numbered from first.
func rows(id store.ConferenceID, first int64, events []roster.Event) []store.ConferenceEvent {
	list := make([]store.ConferenceEvent, len(events))
	for i, e := range events {
		detail, err := json.Marshal(e)
		if err != nil {
			detail = nil // no field of an event can fail to marshal
		}
		list[i] = store.ConferenceEvent{ConferenceID: id, Seq: first + int64(i), At: e.At,
			Kind: string(e.Kind), ParticipantID: e.Participant, By: e.By, Detail: detail}
	}
	return list
}

// History decodes stored events, for roster.Replay.
func History(list []store.ConferenceEvent) ([]roster.Event, error) {
	events := make([]roster.Event, len(list))
	for i, row := range list {
		e := &events[i]
		if len(row.Detail) > 0 {
			if err := json.Unmarshal(row.Detail, e); err != nil {
				return nil, err
			}
		}
		e.Kind, e.At, e.Participant, e.By = roster.Kind(row.Kind), row.At, row.ParticipantID, row.By
	}
	return events, nil
}
