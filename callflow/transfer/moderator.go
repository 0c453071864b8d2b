package transfer

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

var errNoRoom = errors.New("a conference without a room takes its commands by the API")

// moderate adds or removes a participant.
func (s *Service) moderate(c *call.Call, sub *subscription) {
	switch m, to := member.Of(c), sub.to; {
	case m.Joined() && m.Policy().Refer == conference.ReferRefused:
		finish(sub, 403, errNoRoom)
	case !m.Joined() || m.State().Role != store.RoleModerator || m.Policy().Refer != conference.ReferManages:
		finish(sub, 403, roster.ErrForbidden)
	case to.Leaves:
		err := m.Transfer(conference.Transfer{Out: to.User})
		finish(sub, removalStatus(err), err)
	default:
		s.invite(c, sub)
	}
}

func (s *Service) invite(c *call.Call, sub *subscription) {
	m, to := member.Of(c), sub.to
	in := outbound.Invitation{
		Room: *m.Room(), Origin: dialplan.FromTransfer, To: dialplan.Any(to.URI), By: "participant " + string(m.Participant()),
		Inviter: m.Options.Name, InviterNumber: s.dialer.InviterNumber(c.PublicName()),
		Joined:    func() { sub.notify(200) },
		OnOutcome: func(e store.Ending) { sub.notify(statusOf(e)) },
	}
	ctx, cancel := s.node.StoreContext(context.Background())
	defer cancel()
	in.Actor = rights.Actor{Role: rights.Moderator, User: s.actorOf(ctx, c, in.Room.CustomerID).User}
	in.CausedBy(c.Party.User)
	s.node.Tasks.Notify(func(ctx context.Context) {
		_, err := s.dialer.Invite(ctx, in)
		c.Do(func() {
			if err != nil {
				finish(sub, outbound.StatusOf(err), err)
			} else {
				c.Step("refer", call.OK, call.Readable(to.URI))
			}
		})
	})
}

// finish traces the outcome of a REFER and notifies the endpoint.
func finish(sub *subscription, status int, err error) {
	c, to := sub.call, sub.to
	if err != nil {
		c.Step("refer", call.Refused, call.Readable(to.URI)+": "+err.Error())
	} else {
		c.Step("refer", call.OK, call.Readable(to.URI))
	}
	sub.notify(status)
}

func removalStatus(err error) int {
	switch {
	case err == nil:
		return 200
	case errors.Is(err, roster.ErrNotIn):
		return 404
	case errors.Is(err, roster.ErrForbidden):
		return 403
	}
	return 503
}
