package member

import (
	"context"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/prompt"
)

// mixedSeat is a seat at another node for a caller whom this node mixes. The call to the focus has no audio.
type mixedSeat struct {
	*focusLeg
	caller   *conference.Caller
	commands commandQueue
}

func newMixedSeat(l *focusLeg, a conference.Admission) (_ *mixedSeat, err error) {
	m, s := l.member, &mixedSeat{focusLeg: l}
	if s.caller, err = m.service.config.Host.Attend(a, l.node, s.submit); err != nil {
		return nil, err
	}
	s.caller.Notify(m.call.Leg.Wake)
	if a.From == nil || !m.HasJoined() { // a newcomer's audio must be in the mixer before the focus announces the caller
		m.call.Leg.Detach()
		s.caller.Attach(m.call.Leg.Port(), m.Options.Name)
	}
	return s, nil
}

func (s *mixedSeat) connect() {
	m := s.member
	s.caller.Attach(m.call.Leg.Port(), m.Options.Name)
	m.audio.switchTo(s.caller)
	s.caller.PressUnheard()
}

func (s *mixedSeat) StateUpdates() <-chan *roster.ParticipantState { return s.caller.StateUpdates() }
func (s *mixedSeat) press(e call.DTMF)                             { s.caller.Key(e.Digit) }
func (s *mixedSeat) Hold(held bool)                                { s.caller.Hold(held) }
func (s *mixedSeat) HoldByApplication()                            { s.caller.HoldByApplication() }
func (s *mixedSeat) Say(prompts ...prompt.ID)                      { s.caller.Say(prompts...) }
func (s *mixedSeat) command(k conference.Command)                  { s.caller.Submit(k) }
func (s *mixedSeat) unanswered() []conference.Command              { return s.commands.takeAll() }

// submit sends the focus a command that the local branch has derived from the caller's input. It does not wait.
func (s *mixedSeat) submit(k conference.Command) error {
	if k.Verb == conference.PassKey { // a digit must not be replaced or repeated
		s.send("DTMF", func(ctx context.Context) error { return s.foci().Command(ctx, s.node, s.participant, k) })
		return nil
	}
	s.commands.add(k)
	s.sendCommands()
	return nil
}

// sendCommands sends commands until one gets no answer. The next tick retries it.
func (s *mixedSeat) sendCommands() {
	k := s.commands.next()
	if k == nil {
		return
	}
	s.send("command", func(ctx context.Context) error {
		err := s.foci().Command(ctx, s.node, s.participant, k.Command)
		answered := err == nil || conference.Refuses(err)
		s.commands.sent(k, answered)
		if !answered {
			return err
		}
		s.caller.Refused(err)
		s.sendCommands()
		return nil
	})
}

func (s *mixedSeat) tick() {
	s.watchFocus(s.rpcSilence(), s.caller.Apart())
	s.sendCommands()
}

func (s *mixedSeat) linger() bool {
	mixing := s.caller.Attached()
	if mixing {
		s.suspend()
	}
	return mixing
}

func (s *mixedSeat) unheard() (time.Duration, []timedDTMF) { return significant(s.rpcSilence()), nil }

func (s *mixedSeat) collect() { s.member.stats.addLink(s.report.voice()) }

// close leaves the caller in the mixer if it still hears this conference.
func (s *mixedSeat) close() {
	s.focusLeg.close()
	if s.member.audio.mixed != s.caller {
		s.caller.Detach()
	}
}

func (s *mixedSeat) LocalOffer() ([]byte, error) {
	s.sdp.mu.Lock()
	defer s.sdp.mu.Unlock()
	return offeranswer.Silent(s.sdp.next(netip.AddrPort{}))
}

func (s *mixedSeat) RemoteAnswer([]byte) error { return nil }

// Offer answers a session refresh.
func (s *mixedSeat) Offer([]byte) ([]byte, error) { return s.LocalOffer() }
