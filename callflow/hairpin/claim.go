package hairpin

import (
	"errors"
	"math"
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// claimTime is how long a Claim lasts. By then the focus has given the transfer up.
const claimTime = conference.ArrivalTimeout + 2*time.Second

// watchInterval is how often a Claim looks for a new focus. Until that is told, the two parties hear the hairpin's music too.
const watchInterval = 100 * time.Millisecond

// ErrNoBridge means that a hairpin is changing its node or its focus, or is ending.
var ErrNoBridge = errors.New("the call is not in its bridge just now")

// InBridge runs f on the turn of a hairpin's outbound call, while the turn of its inbound call c waits.
func InBridge(c *call.Call, f func(*member.Member) error) error {
	other := Other(c)
	if other == nil {
		return ErrNoBridge
	}
	return other.InTurn(func() error {
		if m := member.Of(other); m.Joined() {
			return f(m)
		}
		return ErrNoBridge
	})
}

// Bridge returns that of a hairpin's inbound call. It fails while the caller is failing over, because a phone would ring in vain.
func Bridge(c *call.Call) (room conference.Spec, err error) {
	err = InBridge(c, func(m *member.Member) error {
		room = *m.Room()
		room.Forward.AudioCodec = string(m.Identity.Peer().Leg.Media.Codecs)
		if m.State().PeerLost {
			return ErrNoBridge
		}
		return nil
	})
	return room, err
}

// NewAttempt returns a transfer that replaces a hairpin in its bridge.
func NewAttempt(m *member.Member) *conference.Attempt {
	return &conference.Attempt{ID: 1 + rand.Uint32N(math.MaxUint32), Transferor: m.Participant(), Account: m.Room().AccountID}
}

// Claim has the next party that joins a bridge replace the hairpin there, which leaves an ordinary two-party call. It is for an
// application that keeps a caller waiting, and belongs in the checkpoint of the inbound call. Its JSON is the format between nodes.
type Claim struct {
	// ClaimedIn is the conference whose transfer waits for that party until ClaimedUntil, or empty.
	ClaimedIn    store.ConferenceID `json:"ClaimedIn,omitempty"`
	ClaimedUntil time.Time          `json:"ClaimedUntil,omitzero"`
}

// IsClaimed reports whether the bridge waits for a party.
func (k *Claim) IsClaimed() bool { return k.ClaimedIn != "" }

// Grant begins the claim, and returns the bridge that the party must join now. If expected is not empty, it can join only that one.
func (k *Claim) Grant(c *call.Call, expected store.RoomID) (room conference.Spec, err error) {
	err = InBridge(c, func(m *member.Member) error {
		if room = *m.Room(); expected != "" && room.ID != expected {
			return ErrNoBridge
		}
		return k.beginTransfer(c, m)
	})
	return room, err
}

func (k *Claim) beginTransfer(c *call.Call, m *member.Member) error {
	err := m.Transfer(conference.Transfer{Attempt: NewAttempt(m)})
	if err == nil {
		k.ClaimedIn, k.ClaimedUntil = m.Conference(), c.Now().Add(claimTime)
	}
	return err
}

// NextWatch returns when Watch is due, or the zero time.
func (k *Claim) NextWatch(now time.Time) time.Time {
	if !k.IsClaimed() {
		return time.Time{}
	}
	return now.Add(watchInterval)
}

// Watch ends a claim whose party has not come, and reports that. A new focus knows nothing of the transfer, and would keep the hairpin
// beside the party, so it is told again.
func (k *Claim) Watch(c *call.Call, now time.Time) (expired bool) {
	before := k.ClaimedIn
	err := InBridge(c, func(m *member.Member) error {
		if m.Conference() == before {
			return nil
		}
		return k.beginTransfer(c, m)
	})
	if expired = err == nil && !now.Before(k.ClaimedUntil); expired {
		*k = Claim{}
	}
	if k.ClaimedIn != before {
		c.Failover.Save()
	}
	return expired
}
