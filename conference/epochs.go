package conference

import (
	"errors"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// ErrEpochOver means that the conference of this epoch has ended on this node, or that one with a higher epoch has started. The
// caller must look up the room's focus again.
var ErrEpochOver = errors.New("the conference of this epoch has ended")

// roomUse identifies a room's conference on this node. A room's main conference, its local one, and a local one that this node hosts alone
// under its own epochs are independent. After a partition a node may host all three for a while.
type roomUse struct {
	room  store.RoomID
	kind  store.ConferenceKind
	alone bool
}

// endedEpoch is what a Host remembers of a conference.
type endedEpoch struct {
	epoch  uint64
	hangup *hangup // may be nil
}

// maxEndedEpochs is how many ended epochs are remembered: far more than end while a caller is on its way here. Beyond that an arbitrary
// one is forgotten, and a caller who is that late opens a conference of an old epoch, which the store refuses.
const maxEndedEpochs = 1 << 14

// isOver reports whether a conference of the epoch has ended here. The lock is held.
func (h *Host) isOver(of roomUse, epoch uint64) bool {
	last, known := h.over[of]
	return known && epoch <= last.epoch && !fault.Planted(fault.EpochReopened)
}

// forget drops a conference whose end has been written, and retires its epoch.
func (h *Host) forget(c *Conference) {
	h.mu.Lock()
	defer h.mu.Unlock()
	of := roomUse{c.room.ID, c.row.Kind, c.alone}
	if h.rooms[of] != c {
		return
	}
	delete(h.rooms, of)
	if len(h.over) >= maxEndedEpochs {
		for any := range h.over {
			delete(h.over, any)
			break
		}
	}
	h.over[of] = endedEpoch{c.row.Epoch, c.hangup.Load()}
}

// Alone reports whether this node assigned the conference to itself, without its site's registry. The site cannot move such a
// conference to another node.
func (c *Conference) Alone() bool { return c.alone }
