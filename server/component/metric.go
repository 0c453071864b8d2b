package component

// Metric registers a gauge or a counter, whose value is read at each scrape.
type Metric = func(name, help string, value func() float64)

// Flag is the value of a gauge that is on or off.
func Flag(on bool) float64 {
	if on {
		return 1
	}
	return 0
}
