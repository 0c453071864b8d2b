package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/server/component"
)

// carrierFigures collects the figures of outbound calls. Only an operator adds carriers, so their names are a bounded label.
type carrierFigures struct {
	all func() map[string]trunk.Figures
}

var (
	carrierAttemptsDesc = prometheus.NewDesc("conclave_carrier_attempts_total",
		"Calls offered to a carrier: answered, busy, no-answer, declined, no-such-number, cancelled, or failed by the carrier's fault.",
		[]string{"carrier", "outcome"}, nil)
	carrierFailuresDesc = prometheus.NewDesc("conclave_carrier_failures_total",
		"Attempts that failed by the carrier's fault. The status is none without a response, and other if it is a rare one.",
		[]string{"carrier", "status"}, nil)
	carrierDelayDesc = prometheus.NewDesc("conclave_carrier_post_dial_delay_seconds",
		"Histogram of the time from the INVITE to ringing, early media or the answer.", []string{"carrier"}, nil)
	carrierDurationDesc = prometheus.NewDesc("conclave_carrier_call_duration_seconds",
		"Histogram of the duration of answered calls through a carrier.", []string{"carrier"}, nil)
	carrierMOSDesc = prometheus.NewDesc("conclave_carrier_mos",
		"Histogram of the mean opinion score of the audio from a carrier, in outbound calls.", []string{"carrier"}, nil)
	carrierLossDesc = prometheus.NewDesc("conclave_carrier_packet_loss_ratio",
		"Histogram of the share of packets lost in an outbound call: from the carrier, or to it by its RTCP reports.",
		[]string{"carrier", "direction"}, nil)
	carrierLowDesc = prometheus.NewDesc("conclave_carrier_answer_ratio_low",
		"1 while a carrier's answer ratio in the cluster is below half of its usual level.", []string{"carrier"}, nil)
)

func (carrierFigures) Describe(ch chan<- *prometheus.Desc) {
	ch <- carrierAttemptsDesc
	ch <- carrierFailuresDesc
	ch <- carrierDelayDesc
	ch <- carrierDurationDesc
	ch <- carrierMOSDesc
	ch <- carrierLossDesc
	ch <- carrierLowDesc
}

func (c carrierFigures) Collect(ch chan<- prometheus.Metric) {
	for name, f := range c.all() {
		for outcome, n := range f.Attempts {
			ch <- prometheus.MustNewConstMetric(carrierAttemptsDesc, prometheus.CounterValue, float64(n), name, string(outcome))
		}
		for status, n := range f.Failures {
			ch <- prometheus.MustNewConstMetric(carrierFailuresDesc, prometheus.CounterValue, float64(n), name, status)
		}
		for desc, h := range map[*prometheus.Desc]trunk.Histogram{
			carrierDelayDesc: f.PostDialDelay, carrierDurationDesc: f.Duration, carrierMOSDesc: f.MOS,
		} {
			ch <- prometheus.MustNewConstHistogram(desc, h.Count, h.Sum, h.Below, name)
		}
		for direction, h := range map[string]trunk.Histogram{"from": f.LossFrom, "to": f.LossTo} {
			ch <- prometheus.MustNewConstHistogram(carrierLossDesc, h.Count, h.Sum, h.Below, name, direction)
		}
		ch <- prometheus.MustNewConstMetric(carrierLowDesc, prometheus.GaugeValue, component.Flag(f.Drop != nil), name)
	}
}
