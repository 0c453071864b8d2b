package server

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/clusterstatus"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// historyInterval is how often the load is sampled.
const historyInterval = 10 * time.Second

// status is the node's status for operators.
func (n *Node) status() v1.NodeStatus {
	ready, since := n.statusSince()
	load, journal := n.host.Load(), n.storage.Journal.Stats()
	s := v1.NodeStatus{Ready: ready, ReadySince: since, Calls: n.calls.Calls(), Conferences: load.Conferences, Seats: load.Seats,
		Store: "ok", JournalRecords: int64(journal.Waiting), DeadLetters: journal.DeadLetters}
	if n.storage.Breaker.Open() {
		s.Store, s.StoreProblem = "away", n.storage.Problem()
	}
	if age, copied := n.storage.Replica.Age(); copied {
		s.CopyAgeSeconds = age.Seconds()
	}
	s.Unencrypted, s.LostRevocations = n.unencrypted(), n.storage.Replica.LostRevocations()
	n.symptoms.Observe(n.storeSample)
	n.symptoms.Describe(&s)
	s.Recordings, s.RecognizerProblem = n.recordings.Status(), n.stt.Recognizer.Problem()
	s.Carriers = carrierHealth(n.carrierTracker.Problems(), lowAnswerRatios(n.carrierTracker.AllFigures()), n.integrations.Push.Problems())
	s.Time = n.clock.Now().UTC()
	if n.cluster != nil {
		n.moving.Describe(&s)
	}
	return s
}

func lowAnswerRatios(carriers map[string]trunk.Figures) (list []v1.LowAnswerRatio) {
	for _, name := range slices.Sorted(maps.Keys(carriers)) {
		if drop := carriers[name].Drop; drop != nil {
			list = append(list, v1.LowAnswerRatio{Carrier: name, Since: drop.Since.UTC(), Ratio: drop.Ratio, Usual: drop.Usual})
		}
	}
	return list
}

func carrierHealth(problems []trunk.Problem, low []v1.LowAnswerRatio, gateways []push.Problem) *v1.CarrierHealth {
	if len(problems)+len(low)+len(gateways) == 0 {
		return nil
	}
	h := &v1.CarrierHealth{Problems: []v1.CarrierProblem{}, LowAnswerRatios: low}
	for _, p := range problems {
		h.Problems = append(h.Problems, v1.CarrierProblem{Carrier: p.Carrier, Cause: string(p.Cause), Since: p.Since.UTC(), Detail: p.Detail})
	}
	for _, p := range gateways {
		h.PushGateways = append(h.PushGateways, v1.PushProblem{Gateway: string(p.Gateway), Since: p.Since, Detail: p.Detail})
	}
	return h
}

// storeSample reads the counters that show overload, or trouble with the database.
func (n *Node) storeSample() clusterstatus.StoreSample {
	journal := n.storage.Journal.Stats()
	return clusterstatus.StoreSample{At: n.clock.Now(), Unavailable: n.storage.Breaker.Open(), Trips: n.storage.Breaker.Trips(),
		Oldest: journal.Oldest, Failed: journal.Failed, Offline: n.charging.Service.Stats().Offline, OnCredit: n.storage.Credit.Stays(),
		Refused: n.intake.Stats().Refused}
}

// sampleSymptoms samples until ctx is done, so that events are dated when they happen and not when an operator asks.
func (n *Node) sampleSymptoms(ctx context.Context) error {
	for pacing.Sleep(ctx, pacing.Aligned(n.clock), clusterstatus.SampleInterval) {
		n.symptoms.Observe(n.storeSample)
	}
	return nil
}

// keepHistory samples the load until ctx is done.
func (n *Node) keepHistory(ctx context.Context) error {
	last, at := n.audio.Engine.Load(), n.clock.Now()
	for pacing.Sleep(ctx, n.clock, historyInterval) {
		now, load := n.clock.Now(), n.audio.Engine.Load()
		host := n.host.Load()
		n.history.Add(v1.LoadPoint{Minute: now.Unix() / 60, Calls: n.calls.Calls(), Participants: host.Seats,
			Conferences: host.Conferences, Audio: clusterstatus.AudioPercent(last, load, now.Sub(at))})
		n.statusSince()
		last, at = load, now
	}
	return nil
}

// statusSince returns the status that /readyz reports, and when it began.
func (n *Node) statusSince() (string, time.Time) {
	ready, _ := n.readiness()
	return ready.Status, n.history.StatusSince(ready.Status, n.clock.Now())
}
