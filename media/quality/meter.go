package quality

import "time"

// Meter tracks the quality of one direction of a call, by interval. The zero value is ready.
type Meter struct {
	figures Figures
	sum     float64 // of the MOS of each interval, times its length in seconds
	missed  float64 // likewise of the loss
}

// Sample holds the measurements of one interval.
type Sample struct {
	Path
	Jitter time.Duration
	Length time.Duration // of the audio that was sent in the interval
}

// Add rates an interval. It ignores one without audio, as during hold.
func (m *Meter) Add(s Sample) {
	if s.Length <= 0 {
		return
	}
	f, rating := &m.figures, s.Rate()
	f.Loss, f.BurstRatio, f.Jitter, f.Delay, f.R, f.MOS = s.Loss, max(1, s.BurstRatio), s.Jitter, s.Delay, rating.R, rating.MOS
	if f.WorstMOS == 0 || f.MOS < f.WorstMOS {
		f.WorstMOS = f.MOS
	}
	m.sum += f.MOS * s.Length.Seconds()
	m.missed += f.Loss * s.Length.Seconds()
	f.Rated += s.Length
	f.MeanLoss, f.MeanMOS = m.missed/f.Rated.Seconds(), m.sum/f.Rated.Seconds()
}

// Figures are a Meter's results for one direction.
type Figures struct {
	Rated      time.Duration // the audio rated; if 0, all other fields are 0 too
	Loss       float64       // last interval: share of packets not played, 0 to 1
	BurstRatio float64       // last interval
	Jitter     time.Duration // last interval
	Delay      time.Duration // last interval: estimated one-way delay, mouth to ear
	R          float64       // last interval
	MOS        float64       // last interval
	MeanLoss   float64       // of all intervals
	MeanMOS    float64       // of all intervals, by their length
	WorstMOS   float64       // of the worst interval
}

// Figures returns the figures of the last interval and of the whole call.
func (m *Meter) Figures() Figures { return m.figures }
