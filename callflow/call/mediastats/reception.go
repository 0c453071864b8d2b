package mediastats

import (
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
)

// Step is the name of the trace steps that hold a Reception.
const Step = "audio"

// Reception describes the audio of one leg at one node, billed or not. Its JSON is stored.
type Reception struct {
	// Since is the beginning, in ms since 1970. Of reports with the same beginning, the longest includes the others.
	Since    int64  `json:"since"`
	Seconds  int    `json:"seconds"`
	Codec    string `json:"codec,omitempty"`
	Received uint64 `json:"received"`
	Sent     uint64 `json:"sent"`
	Strays   uint64 `json:"strays,omitempty"`
	// In is measured here. Out comes from the endpoint's RTCP reports.
	In          Rating `json:"in,omitzero"`
	Out         Rating `json:"out,omitzero"`
	RoundTripMs int64  `json:"rtt,omitempty"`
	// Silent is the seconds without RTP at the end. Excused is set instead if the endpoint has signalled a hold or a pause.
	Silent  int  `json:"silent,omitempty"`
	Excused bool `json:"excused,omitempty"`
	// Unheard is the seconds of audio at the end that the endpoint's reports do not confirm.
	Unheard int `json:"unheard,omitempty"`
	// Local and Signalled are the addresses in our SDP and in the endpoint's. Source is the sender of its packets.
	Local     netip.AddrPort `json:"local,omitzero"`
	Signalled netip.AddrPort `json:"signalled,omitzero"`
	Source    netip.AddrPort `json:"source,omitzero"`
}

// Rating has the means of a Direction. The zero value means unknown.
type Rating struct {
	Seconds  float64 `json:"seconds"`
	MOS      float64 `json:"mos"`
	WorstMOS float64 `json:"worst"`
	Loss     float64 `json:"loss,omitempty"`
	JitterMs float64 `json:"jitter,omitempty"`
}

func ratingOf(d Direction) Rating {
	return Rating{d.Rated, d.MeanMOS, d.WorstMOS, d.MeanLoss, d.JitterMs}
}

func (r Rating) direction() Direction {
	return Direction{Rated: r.Seconds, MeanMOS: r.MOS, WorstMOS: r.WorstMOS, MeanLoss: r.Loss, JitterMs: r.JitterMs}
}

// ReceptionOf returns the figures of an RTP session. The caller adds the period and the local address. now is by the media clock.
func ReceptionOf(media *session.Session, now time.Duration) Reception {
	q := Of(media)
	r := Reception{
		Codec: q.Codec, Received: q.Received, Sent: q.Sent, Strays: q.Strays, In: ratingOf(q.Inbound), Out: ratingOf(q.Outbound),
		RoundTripMs: q.RoundTripMs, Unheard: int(media.Unheard().Seconds()), Source: media.Source(),
	}
	if agreed := media.Agreed(); !agreed.Profile.ICE { // with ICE, the SDP's address means nothing
		r.Signalled = agreed.Remote
	}
	if _, r.Excused = media.Quiet(now); !r.Excused {
		r.Silent = int(media.Silence(now).Seconds())
	}
	return r
}

// Encode returns the detail of a Step.
func (r Reception) Encode() string {
	text, _ := json.Marshal(r) // an empty detail reads as unknown
	return string(text)
}

// ReceptionIn adds up the reports of all nodes in a leg's trace. Without any, both directions of the result are Unknown.
func ReceptionIn(steps []store.CallStep) (sum Reception) {
	reports := map[int64]Reception{}
	for _, s := range steps {
		var r Reception
		if s.Step == Step && json.Unmarshal([]byte(s.Detail), &r) == nil && r.Seconds >= reports[r.Since].Seconds {
			reports[r.Since] = r
		}
	}
	for _, since := range slices.Sorted(maps.Keys(reports)) {
		r := reports[since]
		r.Seconds, r.Received, r.Sent, r.Strays = sum.Seconds+r.Seconds, sum.Received+r.Received, sum.Sent+r.Sent, sum.Strays+r.Strays
		r.In, r.Out = ratingOf(sum.In.direction().Then(r.In.direction())), ratingOf(sum.Out.direction().Then(r.Out.direction()))
		sum = r
	}
	return sum
}

// Grade is the judgement of one direction.
type Grade string

const (
	Unknown Grade = "unknown"
	Good    Grade = "good"
	Poor    Grade = "poor"
	Stopped Grade = "stopped" // before the end of the leg
	None    Grade = "none"
)

// IsFault reports whether a listener has reason to complain.
func (g Grade) IsFault() bool { return g != Unknown && g != Good }

const (
	// Below poorMOS many listeners are dissatisfied, and below badMOS nearly all (G.107 Annex B). One such interval spoils a call.
	poorMOS, badMOS = 3.6, 3.1
	// PoorLoss is audible with any codec.
	PoorLoss = 0.03
	// A leg shorter than startSeconds may end before its first packet.
	startSeconds = 2
	// stoppedSeconds without RTP are more than a pause in speech. unheardSeconds span at least two RTCP reports.
	stoppedSeconds, unheardSeconds = 5, 8
)

// Inbound judges the audio from the endpoint.
func (r Reception) Inbound() Grade {
	switch {
	case r.Received == 0 && r.Seconds >= startSeconds && !r.Excused:
		return None
	case r.Silent >= stoppedSeconds:
		return Stopped
	}
	return r.In.grade()
}

// Outbound judges the audio to the endpoint.
func (r Reception) Outbound() Grade {
	switch {
	case r.Sent == 0 && r.Seconds >= startSeconds && !r.Excused:
		return None
	case r.Unheard >= unheardSeconds:
		return Stopped
	}
	return r.Out.grade()
}

func (r Rating) grade() Grade {
	switch {
	case r.Seconds == 0:
		return Unknown
	case r.MOS < poorMOS || r.WorstMOS < badMOS || r.Loss >= PoorLoss:
		return Poor
	}
	return Good
}
