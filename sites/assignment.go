package sites

import "github.com/conclave-voice/conclave/store"

// Assignment names the current focus of a room's conference.
type Assignment struct {
	Focus store.Place          `json:"Focus"`
	Kind  store.ConferenceKind `json:"Kind"`
	// Epoch is the fencing token, which grows with each assignment of the room. Writes with a lower epoch are refused, so a focus
	// that was replaced without noticing does no harm.
	Epoch uint64 `json:"Epoch"`
	// Run is the incarnation of the focus; 0 if unknown. A later run of the node knows nothing of the conference, and does not open
	// it a second time.
	Run uint64 `json:"Run,omitempty"`
	// Alone marks a local conference that the node hosts without the registry, while its site has no quorum. Its epochs are
	// unrelated to those of the site.
	Alone bool `json:"Alone,omitempty"`
}

// of is the epoch, if it is of the registry's kind; else 0: an epoch of one kind says
// nothing of another, which may be far below it.
func (a Assignment) of(kind store.ConferenceKind) uint64 {
	if a.Alone || a.Kind != kind {
		return 0
	}
	return a.Epoch
}
