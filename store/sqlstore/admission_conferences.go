package sqlstore

import (
	"maps"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/store"
)

// recordConferences records the conferences of the stays, which may still be in a journal.
func recordConferences(p *pipeline, batch []*admission) {
	opened := map[store.ConferenceID]store.Conference{}
	for _, a := range batch {
		if c := a.stay.Opened; a.inConference && c != nil {
			opened[c.ID] = *c
		}
	}
	sorted := slices.SortedFunc(maps.Values(opened), byRoomAndEpoch)
	raiseEpochs(p, sorted, nil)
	supersede(p, sorted)
	insertConferences(p, inSuccession(sorted, nil))
}

// reopenConferences reopens those that were closed because their node seemed lost. Only that node admits participants, so it is alive.
func reopenConferences(p *pipeline, batch []*admission) {
	var rows [][]any
	for _, a := range batch {
		if a.inConference {
			rows = append(rows, []any{a.stay.ConferenceID})
		}
	}
	p.each("id", rows, `UPDATE conference SET ended_at = 0, end_reason = ''
		WHERE id IN (SELECT id FROM v) AND ended_at <> 0 AND end_reason = 'node-failure'
		AND (kind <> 'main' OR epoch >= (SELECT epoch FROM room_epoch WHERE room_epoch.room_id = conference.room_id))`)
}

// maxRecorded bounds recordedConferences. Forgetting a conference only costs its next admission three statements.
const maxRecorded = 4096

// recordedConferences are those in which this node has admitted a stay, so that the database should have them. The zero value is empty.
type recordedConferences struct {
	mu  sync.Mutex
	ids map[store.ConferenceID]bool
}

func (r *recordedConferences) has(a *admission) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ids[a.stay.ConferenceID]
}

func (r *recordedConferences) add(batch []*admission) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ids == nil || len(r.ids) >= maxRecorded {
		r.ids = map[store.ConferenceID]bool{}
	}
	for _, a := range batch {
		if a.inConference {
			r.ids[a.stay.ConferenceID] = true
		}
	}
}
