package server

const (
	// thriftFrom is the share of the processors' time for audio from which codecs save time. They stop when it has been below thriftUntil
	// for thriftFor seconds: Opus then costs twice as much again.
	thriftFrom, thriftUntil = 0.5, 0.2
	thriftFor               = 30
)

// thrift decides whether codecs sound a little worse and take less time, so that more callers fit. It is pure.
type thrift struct {
	on   bool
	calm int // seconds in a row
}

// look takes how busy the last second was, and says whether the decision has changed.
func (t *thrift) look(busy float64) (changed bool) {
	if t.calm++; busy >= thriftUntil {
		t.calm = 0
	}
	was := t.on
	t.on = busy >= thriftFrom || t.on && t.calm < thriftFor
	return t.on != was
}
