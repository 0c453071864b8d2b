package storage

import (
	"errors"
	"math"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/store"
)

// Problem returns the reason why a reachable database is not used, if there is one.
func (s *System) Problem() string {
	switch refusal := s.Store.Fence().Refusal(); {
	case errors.Is(refusal, store.ErrSuperseded):
		return v1.StoreSuperseded
	case errors.Is(refusal, store.ErrReadOnly):
		return v1.StoreReadOnly
	case s.Failover.OldSchema():
		return v1.StoreOldSchema
	case s.Journal.Replay().Status().Waiting:
		return v1.StoreHeld
	case s.Journal.Stats().Retention.Replaying || s.Failover.Recovering():
		return v1.StoreReplaying
	}
	return ""
}

// Metrics registers those of the database, the replica and the journal.
func (s *System) Metrics(gauge, counter component.Metric) {
	gauge("store_away", "1 while the database is unavailable and calls continue without it.",
		func() float64 { return component.Flag(s.Breaker.Open()) })
	counter("store_away_total", "Database outages: how often the database became unavailable.",
		func() float64 { return float64(s.Breaker.Trips()) })
	gauge("copy_age_seconds", "Age of the local replica, which authorizes calls while the database is unavailable; +Inf: there is none.",
		func() float64 {
			age, ok := s.Replica.Age()
			if !ok {
				return math.Inf(1)
			}
			return age.Seconds()
		})
	counter("copy_answers_total", "Queries answered by the local replica instead of the database.",
		func() float64 { return float64(s.Reader.Copied()) })
	counter("copy_failures_total", "Failed refreshes of the local replica.", func() float64 { return float64(s.Replica.Stats().Failed) })
	gauge("offline_credit_stays", "Stays whose use of offline credit has not reached the local replica yet.",
		func() float64 { return float64(s.Credit.Stays()) })
	gauge("offline_credit_parts", "Number of equal shares of the site's offline credit, of which this node may use one; 0: it has none yet.",
		func() float64 { return float64(s.Credit.Parts()) })
	gauge("store_refused", "1 while the only database servers that answer are read-only or superseded.",
		func() float64 { return component.Flag(s.Breaker.Open() && s.Store.Fence().Refusal() != nil) })
	s.pruningMetrics(gauge, counter)
	s.Mirror.Metrics(gauge, counter, s.Journal, s.config.Clock)
	gauge("admission_local", "1 while calls are admitted without the database as a rule.",
		func() float64 { return component.Flag(s.DecidesLocally()) })
	gauge("store_round_trip_seconds", "Duration of the last probe query that the database answered.",
		func() float64 { return s.distance.RoundTrip().Seconds() })
	gauge("store_distant", "1 while the database is too far away for calls to wait for it.",
		func() float64 { return component.Flag(s.distance.Distant()) })
	gauge("journal_records", "Journal records not yet delivered to the database.",
		func() float64 { return float64(s.Journal.Stats().Waiting) })
	gauge("journal_bytes", "Size of the journal on the disk.", func() float64 { return float64(s.Journal.Stats().Bytes) })
	gauge("journal_max_bytes", "Maximum size of the journal.", func() float64 { return float64(s.Journal.Stats().Max) })
	gauge("journal_full", "1 while calls are refused because the journal cannot store their records.",
		func() float64 { return component.Flag(s.Full() != nil) })
	gauge("journal_oldest_seconds", "Age of the oldest undelivered journal record.", func() float64 {
		oldest := s.Journal.Stats().Oldest
		if oldest.IsZero() {
			return 0
		}
		return s.config.Clock.Since(oldest).Seconds()
	})
	counter("journal_delivered_total", "Journal records delivered to the database.",
		func() float64 { return float64(s.Journal.Stats().Delivered) })
	counter("journal_failures_total", "Failed journal deliveries that are retried.",
		func() float64 { return float64(s.Journal.Stats().Failed) })
	gauge("journal_dead_letters", "Records that the database rejected permanently; they are in dead-letters.jsonl.",
		func() float64 { return float64(s.Journal.Stats().DeadLetters) })
}
