package member

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
)

// lastReport is the latest media report from a focus. Any goroutine may use it.
type lastReport struct {
	mu      sync.Mutex
	report  mediastats.Report
	earlier mediastats.Direction // before the focus restarted its rating, as after a mute
	missing int                  // consecutive polls in which the focus did not know the call
}

func (r *lastReport) get() mediastats.Report {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.report
}

func (r *lastReport) set(next mediastats.Report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if next.Inbound.Rated < r.report.Inbound.Rated {
		r.earlier = r.earlier.Then(r.report.Inbound)
	}
	r.report, r.missing = next, 0
}

// voice returns the quality of the media link to the focus, for a caller whom this node mixes.
func (r *lastReport) voice() mediastats.Direction {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.earlier.Then(r.report.Inbound)
}

// missed counts a poll in which the focus did not know the call, and returns the count.
func (r *lastReport) missed() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.missing++
	return r.missing
}

// remoteStats sums up the reports of all foci of a stay. The pointers keep a member small that has none.
type remoteStats struct {
	link       *mediastats.Direction // of the caller's voice on media links
	relay      *mediastats.Quality
	lostBefore uint64 // packets lost before the caller was first relayed
}

func (s *remoteStats) addLink(voice mediastats.Direction) {
	if voice.Known() {
		s.link = new(cmp.Or(s.link, &mediastats.Direction{}).Then(voice))
	}
}

func (s *remoteStats) beginRelay(caller *session.Session) {
	if s.relay == nil {
		s.lostBefore = caller.Stats().Playout.Lost
	}
}

func (s *remoteStats) addRelay(r mediastats.Quality, toFocus *session.Session) {
	if s.relay == nil {
		s.relay = &mediastats.Quality{Media: mediastats.Relayed}
	}
	sum, own := s.relay, toFocus.Stats()
	// This node has already counted the packets that it relayed.
	sum.Received += r.Received - min(r.Received, own.Sent)
	sum.Sent += r.Sent - min(r.Sent, own.Received)
	sum.Lost += r.Lost
	sum.Late += r.Late
	sum.Strays += r.Strays
	sum.JitterMs, sum.DelayMs, sum.RoundTripMs, sum.PeerLoss = r.JitterMs, r.DelayMs, r.RoundTripMs, r.PeerLoss
	sum.Inbound, sum.Outbound = sum.Inbound.Then(r.Inbound), sum.Outbound.Then(r.Outbound)
}

// addTo extends the quality of the caller's own leg to the whole path.
func (s *remoteStats) addTo(q mediastats.Quality) mediastats.Quality {
	if s.link != nil {
		q.Inbound = q.Inbound.Onward(*s.link)
	}
	if s.relay == nil {
		return q
	}
	q.Received += s.relay.Received
	q.Sent += s.relay.Sent
	q.Lost = s.lostBefore + s.relay.Lost // the focus also misses the packets that were lost on their way here
	q.Late += s.relay.Late
	q.Strays += s.relay.Strays
	return q.With(*s.relay)
}

// maxQualities keeps an answer below the 1 MiB of an RPC, at less than 1 kB for each caller.
const maxQualities = 1000

// Qualities returns the current media quality of this node's callers, and of other nodes' callers that it mixes. For relayed
// callers it queries their foci. It leaves out unknown callers, and all beyond the first thousand.
func (s *Service) Qualities(ctx context.Context, callers []store.ParticipantID) map[store.ParticipantID]mediastats.Quality {
	known := map[store.ParticipantID]mediastats.Quality{}
	relayed := map[store.Place][]*focusLeg{}
	for _, id := range callers[:min(len(callers), maxQualities)] {
		endpoint, toFocus := s.legsOf(id)
		if endpoint == nil {
			continue
		}
		if media := endpoint.Live(); media != nil {
			q := mediastats.Of(media)
			q.Video = s.videoQuality(id)
			known[id] = q
		}
		if toFocus == nil {
			continue
		}
		if toFocus.relays {
			relayed[toFocus.node] = append(relayed[toFocus.node], toFocus)
		} else if q, rated := known[id]; rated {
			q.Inbound = q.Inbound.Onward(toFocus.report.voice())
			known[id] = q
		}
	}
	s.addFoci(ctx, known, relayed)
	return known
}

// VideoReporter is the part of a call that has the figures of its video.
type VideoReporter interface {
	call.Part
	// VideoQuality returns nil if the call has had no video. Any goroutine may call it.
	VideoQuality() *mediastats.Video
}

func (s *Service) videoQuality(id store.ParticipantID) *mediastats.Video {
	s.mu.Lock()
	m := s.stays[id].member
	s.mu.Unlock()
	if m == nil {
		return nil
	}
	if reporter, found := call.Find[VideoReporter](m.call); found {
		return reporter.VideoQuality()
	}
	return nil
}

func (s *Service) legsOf(id store.ParticipantID) (*leg.Leg, *focusLeg) {
	s.mu.Lock()
	m, toFocus := s.stays[id].member, s.legs[id]
	s.mu.Unlock()
	if m != nil {
		return m.call.Leg, toFocus
	}
	fromIngress, _ := s.config.Focus.Participant(id)
	return fromIngress, nil
}

// addFoci queries all foci at once, and adds their figures.
func (s *Service) addFoci(ctx context.Context, known map[store.ParticipantID]mediastats.Quality, relayed map[store.Place][]*focusLeg) {
	ctx, cancel := context.WithTimeout(ctx, focus.ReportTimeout)
	defer cancel()
	nodes := slices.Collect(maps.Keys(relayed))
	reports := fanout.All(nodes, func(node store.Place) (report map[store.ParticipantID]mediastats.Quality) {
		err := contain.Do("quality", s.node.Logger, func() (err error) {
			report, err = s.config.Foci.Qualities(ctx, node, participantsOf(relayed[node]))
			return err
		})
		if err != nil {
			s.node.Logger.Debug("querying the media quality at the focus failed", "node", node.Node, "error", err)
		}
		return report
	})
	for i, node := range nodes {
		for _, l := range relayed[node] {
			if q, reported := reports[i][l.participant]; reported {
				q.Media = mediastats.Relayed
				known[l.participant] = known[l.participant].With(q)
			}
		}
	}
}
