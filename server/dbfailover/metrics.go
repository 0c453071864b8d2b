package dbfailover

import (
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/store/journal"
)

// Metrics registers those of the replay and the copies.
func (c *Copies) Metrics(gauge, counter component.Metric, j *journal.Journal, clock clockwork.Clock) {
	stats := func() journal.RetentionStats { return j.Stats().Retention }
	counter("store_rewinds_total", "Times that the database has lost commits, by a promotion or a restore.",
		func() float64 { return float64(stats().Rewinds) })
	gauge("journal_replaying", "1 while records that the database has lost are delivered again.",
		func() float64 { return component.Flag(stats().Replaying) })
	counter("journal_replayed_total", "Journal records that were replayed.", func() float64 { return float64(stats().Replayed) })
	gauge("journal_retained_bytes", "Size of the delivered records that are kept.", func() float64 { return float64(stats().Bytes) })
	gauge("journal_retained_seconds", "How far back the delivered records reach.", func() float64 {
		if since := stats().Since; !since.IsZero() {
			return max(clock.Since(since).Seconds(), 0)
		}
		return 0
	})
	counter("journal_retention_failures_total", "Failed writes of delivered records.", func() float64 { return float64(stats().Failed) })
	counter("journal_uncopied_total", "Changes and payments that were acknowledged before another node had them.",
		func() float64 { return float64(c.broadcast.Uncopied()) })
}
