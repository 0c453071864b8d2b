package mediastats

import (
	"math"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/quality"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
)

// Quality is the media quality of a stay. It is stored with the stay's usage record.
type Quality struct {
	Received    uint64  `json:"packetsReceived"`
	Sent        uint64  `json:"packetsSent"`
	Lost        uint64  `json:"packetsLost"` // of those that should have been received
	Late        uint64  `json:"packetsLate"` // received after their playout time
	Strays      uint64  `json:"strays"`      // from a source other than the caller
	JitterMs    int64   `json:"jitterMs"`
	DelayMs     int64   `json:"delayMs"`     // of the jitter buffer
	RoundTripMs int64   `json:"roundTripMs"` // by RTCP; 0 if unknown
	PeerLoss    float64 `json:"peerLoss"`    // share of our packets that the caller lost recently, 0..1
	Codec       string  `json:"codec,omitempty"`
	// Inbound is the audio from the caller. Outbound is the audio to the caller, according to its RTCP reports.
	Inbound  Direction `json:"inbound,omitzero"`
	Outbound Direction `json:"outbound,omitzero"`
	// Media is Relayed if the focus mixed the caller instead of the ingress.
	Media string `json:"media,omitempty"`
	// Video is nil for a call that has had none.
	Video *Video `json:"video,omitempty"`
}

// Relayed is the value of Quality.Media for a caller whose RTP the ingress relays.
const Relayed = "relay"

// Direction is the quality of one direction. The zero value means that it is unknown.
type Direction struct {
	Rated    float64 `json:"ratedSeconds"` // how much audio was rated
	Loss     float64 `json:"loss"`         // recent share of lost or late packets, 0..1
	JitterMs float64 `json:"jitterMs"`     // recent
	DelayMs  float64 `json:"delayMs"`      // recent, one way
	MOS      float64 `json:"mos"`          // recent, by the E-model
	MeanLoss float64 `json:"meanLoss"`
	MeanMOS  float64 `json:"meanMos"`
	WorstMOS float64 `json:"worstMos"`          // of an interval of about 5 s
	Reported Claims  `json:"reported,omitzero"` // by the caller's endpoint
}

// Claims are the figures of an endpoint's RTCP extended reports. Missing figures are zero.
type Claims struct {
	MOS            float64 `json:"mos,omitempty"`
	ListeningMOS   float64 `json:"listeningMos,omitempty"`
	R              float64 `json:"r,omitempty"`
	Lost           float64 `json:"lost"`      // share of all packets
	Discarded      float64 `json:"discarded"` // share of packets that came too late
	EndSystemDelay int64   `json:"endSystemDelayMs,omitempty"`
	SignalLevel    int     `json:"signalDbm0,omitempty"`
	NoiseLevel     int     `json:"noiseDbm0,omitempty"`
}

// Report is a focus's view of the media of another node's caller.
type Report struct {
	Quality
	// Source is the address whose packets are accepted. It is zero until one has arrived since the last negotiation.
	Source netip.AddrPort `json:"Source,omitzero"`
	// Silence is how long expected packets have been missing.
	Silence time.Duration `json:"Silence"`
	// Unheard is how much audio was sent since the last packet that the caller's reports confirm.
	Unheard time.Duration `json:"Unheard,omitzero"`
	// Untold is how long roster updates have failed to reach the node that mixes the caller.
	Untold time.Duration `json:"Untold,omitempty"`
	// Leaderless is set if the focus knows no leader of its site, whose other nodes may then replace its conferences.
	Leaderless bool `json:"Leaderless,omitempty"`
}

// Of returns the quality of an RTP session so far.
func Of(media *session.Session) Quality {
	s := media.Stats()
	q := Quality{
		Received: s.Received, Sent: s.Sent, Lost: s.Playout.Lost, Late: s.Playout.Late, Strays: s.Strays,
		JitterMs: s.Playout.Jitter.Milliseconds(), DelayMs: s.Playout.Delay.Milliseconds(), RoundTripMs: s.RoundTrip.Milliseconds(),
		PeerLoss: s.PeerLoss, Codec: media.Agreed().Format.Name,
		Inbound: DirectionOf(s.Quality.Inbound), Outbound: DirectionOf(s.Quality.Outbound),
	}
	if p := s.Quality.Peer; p.Known {
		q.Outbound.Reported = Claims{
			MOS: p.MOS, ListeningMOS: p.ListeningMOS, R: p.R, Lost: rounded(p.Lost, 4), Discarded: rounded(p.Discarded, 4),
			EndSystemDelay: p.EndSystemDelay.Milliseconds(), SignalLevel: p.SignalLevel, NoiseLevel: p.NoiseLevel,
		}
	}
	return q
}

// With combines the quality at the ingress with that at the focus, which are two hops of one path.
func (q Quality) With(far Quality) Quality {
	q.JitterMs, q.DelayMs, q.Media = far.JitterMs, far.DelayMs, far.Media
	q.Inbound, q.Outbound = q.Inbound.Onward(far.Inbound), q.Outbound.Onward(far.Outbound)
	return q
}

// DirectionOf rounds figures to their meaningful precision.
func DirectionOf(f quality.Figures) Direction {
	ms := func(d time.Duration) float64 { return rounded(float64(d)/float64(time.Millisecond), 1) }
	return Direction{Rated: rounded(f.Rated.Seconds(), 1), Loss: rounded(f.Loss, 4), JitterMs: ms(f.Jitter), DelayMs: ms(f.Delay),
		MOS: rounded(f.MOS, 2), MeanLoss: rounded(f.MeanLoss, 4), MeanMOS: rounded(f.MeanMOS, 2), WorstMOS: rounded(f.WorstMOS, 2)}
}

func rounded(v float64, digits int) float64 {
	scale := math.Pow10(digits)
	return math.Round(v*scale) / scale
}

// Known reports whether any audio was rated.
func (d Direction) Known() bool { return d.Rated > 0 }

// Then combines two consecutive periods of a stay.
func (d Direction) Then(later Direction) Direction {
	switch {
	case !later.Known():
		return d
	case !d.Known():
		return later
	}
	sum := later
	sum.Rated += d.Rated
	mean := func(a, b float64) float64 { return (a*d.Rated + b*later.Rated) / sum.Rated }
	sum.MeanMOS, sum.MeanLoss = rounded(mean(d.MeanMOS, later.MeanMOS), 2), rounded(mean(d.MeanLoss, later.MeanLoss), 4)
	sum.WorstMOS = min(d.WorstMOS, later.WorstMOS)
	return sum
}

// Onward combines two hops of a path. The far hop's loss includes that of the near one, so delays add up and the worse
// value counts for everything else.
func (d Direction) Onward(far Direction) Direction {
	switch {
	case !far.Known():
		return d
	case !d.Known():
		return far
	}
	d.Rated = max(d.Rated, far.Rated)
	d.Loss, d.MeanLoss, d.JitterMs = max(d.Loss, far.Loss), max(d.MeanLoss, far.MeanLoss), max(d.JitterMs, far.JitterMs)
	d.DelayMs = rounded(d.DelayMs+far.DelayMs, 1)
	d.MOS, d.MeanMOS, d.WorstMOS = min(d.MOS, far.MOS), min(d.MeanMOS, far.MeanMOS), min(d.WorstMOS, far.WorstMOS)
	return d
}

// Score returns the figures that have columns in the usage record.
func (d Direction) Score() store.Score {
	return store.Score{
		MOS:      int(math.Round(100 * d.MeanMOS)),
		WorstMOS: int(math.Round(100 * d.WorstMOS)),
		Loss:     int(math.Round(10_000 * d.MeanLoss)),
	}
}
