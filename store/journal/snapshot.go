package journal

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// snapshotter is a body that each call writes. Its snapshot is delivered in place of the JSON on the disk, which is costly to decode.
// It must equal the decoded body: it shares no memory with the writer, and has neither monotonic times nor fields that JSON omits.
type snapshotter interface{ snapshot() body }

func (b conferenceOpened) snapshot() body { return &conferenceOpened{copyOfConference(b.Conference)} }
func (b stayRecorded) snapshot() body {
	return &stayRecorded{copyOfStay(b.Participant), b.Total, b.Known}
}
func (b stayTaken) snapshot() body   { return &stayTaken{copyOfStay(b.Participant), b.Total} }
func (b staySettled) snapshot() body { return &staySettled{copyOfXDR(b.XDR)} }

func (b conferenceClosed) snapshot() body {
	toUTC(&b.At)
	return &b
}

func (b conferenceEvents) snapshot() body {
	b.Events = slices.Clone(b.Events)
	for i, e := range b.Events {
		b.Events[i].At, b.Events[i].Detail = e.At.UTC(), slices.Clone(e.Detail)
	}
	return &b
}

func (b callPut) snapshot() body {
	toUTC(&b.Call.StartedAt, &b.Call.AnsweredAt, &b.Call.EndedAt)
	return &b
}

func (b callSteps) snapshot() body {
	b.Steps = slices.Clone(b.Steps)
	for i := range b.Steps {
		toUTC(&b.Steps[i].At)
	}
	return &b
}

func copyOfConference(c store.Conference) store.Conference {
	toUTC(&c.StartedAt, &c.EndedAt)
	return c
}

func copyOfStay(p store.Participant) store.Participant {
	p.Places, p.Gaps = 0, slices.Clone(p.Gaps)
	for i := range p.Gaps {
		toUTC(&p.Gaps[i].From, &p.Gaps[i].Until)
	}
	toUTC(&p.JoinedAt, &p.LeftAt, &p.Leg.Since)
	asStored(&p.Rate)
	if p.Leg.Rate != nil {
		p.Leg.Rate = new(*p.Leg.Rate)
		asStored(p.Leg.Rate)
	}
	if p.Carriage != nil {
		p.Carriage = new(*p.Carriage)
		asStored(&p.Carriage.Rate)
	}
	if p.Opened != nil {
		p.Opened = new(copyOfConference(*p.Opened))
	}
	return p
}

func copyOfXDR(x store.XDR) store.XDR {
	x.Quality = slices.Clone(x.Quality)
	toUTC(&x.StartedAt, &x.EndedAt, &x.RecordedAt, &x.Correction.At, &x.Correction.EndedAt)
	asStored(&x.Rate)
	if x.Leg != nil {
		x.Leg = new(copyOfXDR(*x.Leg))
	}
	return x
}

func asStored(rates ...*store.Rate) {
	for _, r := range rates {
		r.From, r.Periods, r.FreeWaiting = r.From.UTC(), slices.Clone(r.Periods), false
	}
}

// toUTC also removes the monotonic readings.
func toUTC(times ...*time.Time) {
	for _, t := range times {
		*t = t.UTC()
	}
}
