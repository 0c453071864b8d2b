package session

import (
	"testing"
	"time"

	"github.com/pion/rtcp"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// The peer's reports reveal one-way audio.
func TestPeerDoesNotHearUs(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	const often = 100 * time.Millisecond
	s.ExpectReports(often)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	now := 0
	send := func(packets int) {
		for range packets {
			s.Send(make([]int16, 160))
		}
	}
	// report sends reception reports, and returns the session's Unheard.
	report := func(blocks ...rtcp.ReceptionReport) time.Duration {
		t.Helper()
		p.report(s, blocks...)
		now += int(2 * often / FrameTime)
		s.Receive(tick(now))
		return s.Unheard()
	}
	upTo := func(back uint16) rtcp.ReceptionReport {
		return rtcp.ReceptionReport{SSRC: s.encode.header.SSRC, LastSequenceNumber: uint32(s.encode.header.SequenceNumber - 1 - back)}
	}

	send(10)
	if d := report(); d != 10*FrameTime {
		t.Errorf("nothing has ever arrived: %v", d)
	}
	if d := report(upTo(3)); d != 0 {
		t.Errorf("the last three are on their way: %v", d)
	}
	send(50)
	if d := s.Unheard(); d != 0 {
		t.Errorf("the peer has not said anything: %v", d)
	}
	if d := report(upTo(53)); d != 50*FrameTime {
		t.Errorf("50 more were sent, and none has arrived: %v", d)
	}
	if d := report(rtcp.ReceptionReport{SSRC: 1, LastSequenceNumber: 5}); d != 50*FrameTime {
		t.Errorf("it tells of others: %v", d)
	}
	if d := report(upTo(0)); d != 0 {
		t.Errorf("all have arrived: %v", d)
	}
	send(50)
	report(upTo(50))
	apply(t, s, p.media(offeranswer.SendRecv), tick(now))
	if d := s.Unheard(); d != 0 {
		t.Errorf("it was agreed on anew where audio goes: %v", d)
	}
}

// A phone may send reports without reception blocks.
func TestPeerSendsNoReportBlocks(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	for range 10 {
		s.Send(make([]int16, 160))
	}
	p.report(s)
	s.Receive(2 * controlTime)
	if d := s.Unheard(); d != 0 {
		t.Errorf("%v", d)
	}
}

func TestReportEvery(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	const often = 500 * time.Millisecond
	s.ReportEvery(often)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	const length = 20 * time.Second
	for i := range int(length / FrameTime) {
		s.Receive(tick(i))
	}
	if n := len(p.receive(p.rtcp)); n < int(length/(often*3/2)) || n > int(length/(often/2)) {
		t.Errorf("%d reports in %v", n, length)
	}
}
