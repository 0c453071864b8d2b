package server

import "testing"

func TestCodecsSaveTimeWhileItIsShort(t *testing.T) {
	var th thrift
	for i, c := range []struct {
		busy    float64
		seconds int
		on      bool
	}{{0.4, 100, false}, {0.6, 1, true}, {0.3, 100, true}, {0.1, thriftFor - 1, true}, {0.1, 1, false}} {
		for range c.seconds {
			th.look(c.busy)
		}
		if th.on != c.on {
			t.Errorf("step %d: %+v", i, th)
		}
	}
}
