package journal

import (
	"bytes"
	"time"

	"github.com/conclave-voice/conclave/store/journal/retained"
)

// LastHeartbeat returns the last heartbeat of an earlier run of this node that its disk has, or the zero time. After a crash no other
// node may know it, and the database may lack it or be unavailable.
func (j *Journal) LastHeartbeat(incarnation int64) time.Time {
	if r := j.retention; r != nil {
		r.readBeats.Do(r.rememberBeats)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.beats[incarnation]
}

// rememberBeats reads the newest segment that earlier runs have written.
func (r *retention) rememberBeats() {
	err := r.log.Read(r.inherited.after, r.inherited.last, func(e retained.Entry) bool {
		if bytes.Contains(e.Text, []byte(`"run-beat"`)) {
			if beat, err := decode(e.Text); err == nil {
				r.journal.remember(beat)
			}
		}
		return true
	})
	if err != nil {
		r.warn(err)
	}
}
