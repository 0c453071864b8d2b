package ladder

import "cmp"

// Correlate sets the Call-ID of the call's first leg. By default it is that of the log's first dialog.
func (l *Log) Correlate(callID string) {
	if l == nil || callID == "" {
		return
	}
	l.tracker.mu.Lock()
	defer l.tracker.mu.Unlock()
	l.root = callID
}

// Correlation returns the Call-ID of the first leg of a message's call. It is empty for a message of that leg, or of no call.
func (b *Tracker) Correlation(raw []byte) string {
	id := callIDOf(raw)
	b.mu.Lock()
	defer b.mu.Unlock()
	d := b.dialogs[string(id)]
	if d == nil || !d.claimed {
		return ""
	}
	if first := cmp.Or(d.log.root, d.log.dialogs[0].callID); first != d.callID {
		return first
	}
	return ""
}
