package captions

import (
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// retryInterval is the wait after a refusal.
const retryInterval = 10 * time.Second

// speaker is the call.Part that has a participant recognized while its conference has captions.
type speaker struct {
	call.NopPart
	service *Service
	call    *call.Call
	member  *member.Member

	session *Transcriber         // nil until the participant can be heard
	run     store.TranscriptID   // of the session
	seat    atomic.Pointer[seat] // the listener's goroutine reads it
	refusal string
	retryAt time.Time
}

// seat is where the participant is. It changes when the conference moves.
type seat struct {
	caller     *conference.Caller
	conference store.ConferenceID
}

// Attach gives a call its part, unless it has one. Call it before the first member.Changed with captions. s may be nil.
func (s *Service) Attach(c *call.Call) {
	if _, found := call.Find[*speaker](c); !found && s != nil {
		c.Attach(&speaker{service: s, call: c, member: member.Of(c)})
	}
}

// Refused reports whether a participant's speech should be captioned, and is not, as for lack of funds. Call it on the call's turn.
func Refused(c *call.Call) bool {
	p, found := call.Find[*speaker](c)
	return found && p.refusal != "" && p.member.State().Captions != nil
}

func (p *speaker) Handle(e call.Event) bool {
	switch e.(type) {
	case member.Joined, member.Changed:
		p.follow()
	case call.Tick:
		p.follow()
		if p.member.State().Captions != nil {
			p.member.StopRelaying()
		}
	case member.Detached, member.Reset: // outside a conference, the mixer withholds nothing
		p.close()
	}
	return false
}

// follow opens, pauses or closes the session, as the conference requires.
func (p *speaker) follow() {
	caller, captions := p.member.Mixed(), p.member.Latest().Captions
	if caller == nil || captions == nil || captions.Transcript != p.run {
		p.close()
	}
	if caller == nil || captions == nil {
		return
	}
	p.seat.Store(&seat{caller, p.member.Conference()})
	switch speaks := caller.Captioned(); {
	case p.session != nil:
		p.session.Pause(!speaks)
	case speaks && p.member.Participant() != "" && !p.call.Now().Before(p.retryAt):
		p.open(captions)
	}
}

func (p *speaker) open(captions *roster.Captions) {
	room := p.member.Room()
	src := &source{service: p.service, room: room, captions: captions, participant: p.member.Participant(), name: p.call.PublicName()}
	session, err := OpenTranscriber(p.call, p.service.config.Recognizer, TranscriberConfig{
		Payer: room.AccountID, Language: captions.Language, Refused: p.refused,
		Begin: func() recognizer.Sink { return src.begin(p.seat.Load()) },
	})
	if err != nil {
		p.refused(err)
		return
	}
	p.session, p.run, p.refusal = session, captions.Transcript, ""
}

func (p *speaker) refused(err error) {
	p.session, p.retryAt = nil, p.call.Now().Add(retryInterval)
	if err.Error() != p.refusal { // retries would fill the trace
		p.refusal = err.Error()
		p.call.Step("captions", call.Refused, p.refusal)
		p.call.Log().Info("the participant gets no captions of its speech", "reason", err)
	}
}

func (p *speaker) close() {
	if p.session != nil {
		p.session.Close()
		p.session = nil
	}
}
