package server

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// sipRequests collects what the SIP endpoint counts by method, status and reason.
type sipRequests struct{ stats func() signaling.Stats }

var (
	answeredDesc = prometheus.NewDesc("conclave_sip_requests_total", "SIP requests that were answered.", []string{"method", "status"}, nil)
	sentDesc     = prometheus.NewDesc("conclave_sip_sent_total", "SIP requests that were sent, by their response.",
		[]string{"method", "status"}, nil)
	droppedDesc = prometheus.NewDesc("conclave_sip_dropped_total", "SIP traffic that was dropped before or outside a request.",
		[]string{"reason"}, nil)
)

func (sipRequests) Describe(ch chan<- *prometheus.Desc) {
	ch <- answeredDesc
	ch <- sentDesc
	ch <- droppedDesc
}

func (c sipRequests) Collect(ch chan<- prometheus.Metric) {
	s := c.stats()
	for what, counts := range map[*prometheus.Desc]map[signaling.Outcome]uint64{answeredDesc: s.Requests, sentDesc: s.Sent} {
		for o, n := range counts {
			ch <- prometheus.MustNewConstMetric(what, prometheus.CounterValue, float64(n), o.Method, strconv.Itoa(o.Status))
		}
	}
	for reason, n := range s.Dropped {
		ch <- prometheus.MustNewConstMetric(droppedDesc, prometheus.CounterValue, float64(n), reason)
	}
}

// registerRefusals collects the refused REGISTER requests by reason.
type registerRefusals struct{ totals func() history.Totals }

var refusedDesc = prometheus.NewDesc("conclave_registrations_refused_total",
	"REGISTER requests that were refused, without ordinary challenges.", []string{"reason"}, nil)

func (registerRefusals) Describe(ch chan<- *prometheus.Desc) { ch <- refusedDesc }

func (c registerRefusals) Collect(ch chan<- prometheus.Metric) {
	for reason, n := range c.totals().Refused {
		ch <- prometheus.MustNewConstMetric(refusedDesc, prometheus.CounterValue, float64(n), string(reason))
	}
}
