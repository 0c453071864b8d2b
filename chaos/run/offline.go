package run

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/invariants"
)

const (
	offlineMetric = "conclave_offline_stays_total"
	offlineEvery  = 2 * time.Second
)

// offlineWatch follows each node's count of stays on offline credit.
type offlineWatch struct {
	counters []*offlineCounter
	stop     context.CancelFunc
	polling  sync.WaitGroup
}

// watchOffline takes a baseline, for a cluster may have had outages before the run, and then polls until end.
func watchOffline(ctx context.Context, s system.System, nodes []string) *offlineWatch {
	w := &offlineWatch{}
	ctx, w.stop = context.WithCancel(ctx)
	for _, node := range nodes {
		c := &offlineCounter{system: s, node: node}
		c.read(ctx)
		w.counters = append(w.counters, c)
		w.polling.Go(func() { every(ctx, offlineEvery, func() { c.read(ctx) }) })
	}
	return w
}

// halt stops polling. It may be called more than once.
func (w *offlineWatch) halt() {
	w.stop()
	w.polling.Wait()
}

// end takes a last reading and adds all that was seen to the load's history.
func (w *offlineWatch) end(ctx context.Context, seen *history.Load) {
	w.halt()
	for _, c := range w.counters {
		if !c.read(ctx) {
			seen.Unread = append(seen.Unread, c.node)
		}
		seen.Offline = append(seen.Offline, c.increases...)
	}
}

type offlineCounter struct {
	system    system.System
	node      string
	at        time.Time // of the last reading; zero before the first
	value     int
	increases []history.OfflineStays
}

// read reports whether the node answered.
func (c *offlineCounter) read(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	text, err := c.system.Get(ctx, c.node, "/metrics")
	if err != nil {
		return false
	}
	metrics, err := invariants.ReadMetrics(text)
	value, found := metrics[offlineMetric]
	if err != nil || !found {
		return false
	}
	c.note(time.Now(), int(value))
	return true
}

func (c *offlineCounter) note(now time.Time, value int) {
	if value < c.value { // the node has restarted
		c.value = 0
	}
	if value > c.value && !c.at.IsZero() {
		c.increases = append(c.increases, history.OfflineStays{Node: c.node, From: c.at, To: now, Stays: value - c.value})
	}
	c.at, c.value = now, value
}
