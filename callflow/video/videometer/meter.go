package videometer

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/video/phonevideo"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

const (
	// retryInterval is the wait after a refusal.
	retryInterval = 10 * time.Second
	// checkInterval is how often live video checks whether the operator has turned it off.
	checkInterval = time.Minute
)

// meter is the call.Part of a call that has, or has had, a video peer.
type meter struct {
	call.NopPart
	call   *call.Call
	member *member.Member
	totals totals

	sampled   time.Duration // the active time at the last tick
	suspended sfu.Notice
	retryAt   time.Time
	checkAt   time.Time
	// peer is the other party of a bridge, and received the number of packets that the call had got before it, or while they shared no video.
	peer     store.ParticipantID
	received uint64
}

// Attach gives a call its meter, unless it has one. Call it before the first member.VideoChanged.
func Attach(c *call.Call) {
	if _, found := call.Find[*meter](c); !found {
		c.Attach(&meter{call: c, member: member.Of(c)})
	}
}

// VideoQuality implements member.VideoReporter.
func (m *meter) VideoQuality() *mediastats.Video { return m.totals.quality() }

func (m *meter) Handle(e call.Event) bool {
	switch e := e.(type) {
	case member.VideoChanged:
		m.totals.follow(m.member.Video())
		m.suspend(m.suspended) // a new peer is no way around a refusal
		m.checkSwitch()
	case member.Joined:
		m.checkSwitch()
	case call.Tick:
		m.tick(e.Now)
	case call.ExtraExhausted:
		if e.Service == store.ServiceVideo {
			m.refuse(e.Reason)
		}
	case call.Settling:
		if e.Quality != nil {
			e.Quality.Video = m.totals.quality()
		}
	case call.Closing:
		if q := m.totals.quality(); q != nil {
			m.call.Step("video", "quality", q.String())
		}
	}
	return false
}

func (m *meter) tick(now time.Time) {
	stats := m.totals.sum()
	flowed := stats.Active - m.sampled
	m.sampled = stats.Active
	if peer := m.member.Identity.Peer().Participant; peer != m.peer && peer != "" {
		if m.peer != "" && !fault.Planted(fault.ParkedVideoCharged) {
			m.received = stats.PacketsOut
		}
		m.peer = peer
	}
	if phonevideo.Unshared(m.call) {
		m.received = stats.PacketsOut
		return
	}
	switch period := m.period(); {
	case m.suspended != "":
		if stats.Demand && !now.Before(m.retryAt) {
			m.begin(now)
		}
		return
	case m.member.Policy().TwoParty && m.peerShowsNothing(stats.PacketsOut, period):
		return
	case period == nil && flowed > 0:
		m.begin(now.Add(-flowed))
	case period != nil && !now.Before(m.checkAt):
		m.checkSwitch()
	}
	// A still screen, or a camera that nobody watches just now, keeps its period. Video that the node withholds does not.
	if period := m.period(); period != nil && (flowed > 0 || stats.Demand && m.member.Video().Status().Notice == "") {
		period.Use(now, m.member.Conference())
	}
}

// peerShowsNothing reports whether the other party of a bridge holds, or has sent no picture yet. It may have no video at all.
func (m *meter) peerShowsNothing(received uint64, period *call.Extra) bool {
	resumed := period != nil && m.received == 0 // after a failover the count begins anew
	return received == m.received && !resumed || m.member.State().PeerHolds && !fault.Planted(fault.ParkedVideoCharged)
}

// period returns the open period, or nil. It ends one that began in another room, because another account may pay now.
func (m *meter) period() *call.Extra {
	period := m.call.Charge.Extra(store.ServiceVideo)
	if period != nil && period.Stay.Participant.RoomID != m.member.Room().ID {
		m.call.Charge.EndExtra(store.ServiceVideo, store.CauseLeft)
		return nil
	}
	return period
}

// begin authorizes a period, and resumes or suspends the video accordingly.
func (m *meter) begin(since time.Time) {
	c, room, where := m.call, m.member.Room(), m.member.Assignment()
	if c.Charge.Stay == nil || fault.Planted(fault.VideoUnbilled) {
		return
	}
	p := c.Charge.Participant(store.NewParticipantID())
	p.AccountID, p.RoomID, p.Focus, p.Epoch, p.JoinedAt = room.AccountID, room.ID, where.Focus, where.Epoch, since
	accessNumber := c.Target.Number
	if policy := m.member.Policy(); policy.TwoParty || policy.SeparateStays {
		accessNumber = ""
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	stay, err := c.Node.Billing.AuthorizeExtra(ctx, store.ServiceVideo, p, accessNumber, room.Name)
	if err != nil {
		m.refuse(err)
		return
	}
	c.Charge.BeginExtra(stay)
	c.Step("video", "started", "")
	m.suspend("")
}

// checkSwitch stops the video if the operator has turned it off for the account. Any other error is left to begin.
func (m *meter) checkSwitch() {
	c := m.call
	if policy := m.member.Policy(); m.member.Video() == nil || !policy.Video && !policy.TwoParty || m.suspended != "" {
		return
	}
	m.checkAt = c.Now().Add(checkInterval)
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	if err := c.Node.Billing.MayUseExtra(ctx, m.member.Room().AccountID, store.ServiceVideo); errors.Is(err, billing.ErrExtraOff) {
		m.refuse(err)
		c.Charge.EndExtra(store.ServiceVideo, store.CauseLimit)
	}
}

func (m *meter) refuse(err error) {
	reason := sfu.AccountLimit
	if errors.Is(err, store.ErrInsufficientFunds) {
		reason = sfu.NoFunds
	} else if errors.Is(err, billing.ErrOutage) {
		reason = sfu.Overload // pages of all releases know it, and it does not blame the account
	} else if errors.Is(err, billing.ErrExtraOff) {
		reason = sfu.AccountOff
	}
	if reason != m.suspended { // retries would fill the trace
		m.call.Step("video", call.Refused, err.Error())
		m.call.Log().Info("video suspended", "reason", err)
	}
	m.suspend(reason)
	m.retryAt = m.call.Now().Add(retryInterval)
}

func (m *meter) suspend(reason sfu.Notice) {
	m.suspended = reason
	if peer := m.member.Video(); peer != nil {
		peer.Suspend(reason)
	}
}
