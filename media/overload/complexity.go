package overload

const (
	// Complexity is reduced when audio uses reduceAt of the CPU time, and restored after restoreAfter samples below
	// restoreBelow. The gap is wide because Opus costs twice as much at full complexity.
	reduceAt, restoreBelow = 0.5, 0.2
	restoreAfter           = 30
)

// Complexity decides whether codecs trade a little quality for CPU time. The zero value is ready.
type Complexity struct {
	reduced bool
	calm    int // samples in a row
}

// Observe takes Detector.Busy about once a second, and reports whether Reduced has changed.
func (c *Complexity) Observe(busy float64) (changed bool) {
	c.calm++
	if busy >= restoreBelow {
		c.calm = 0
	}
	was := c.reduced
	c.reduced = busy >= reduceAt || c.reduced && c.calm < restoreAfter
	return c.reduced != was
}

// Reduced reports whether codecs should run at reduced complexity.
func (c *Complexity) Reduced() bool { return c.reduced }
