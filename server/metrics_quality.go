package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
)

// stayGrades collects how good the media of ended stays was.
type stayGrades struct {
	histograms func() map[mediastats.MOSBucket]mediastats.MOSCounts
}

var mosDesc = prometheus.NewDesc("conclave_stay_mos",
	"Histogram of the mean opinion score (E-model) of the stays whose calls this node answered, for audio from the caller (inbound) "+
		"and to the caller (outbound).", []string{"codec", "direction"}, nil)

func (stayGrades) Describe(ch chan<- *prometheus.Desc) { ch <- mosDesc }

func (c stayGrades) Collect(ch chan<- prometheus.Metric) {
	for grade, g := range c.histograms() {
		direction := "inbound"
		if grade.Outbound {
			direction = "outbound"
		}
		ch <- prometheus.MustNewConstHistogram(mosDesc, g.Count, g.Sum, g.Below, grade.Codec, direction)
	}
}
