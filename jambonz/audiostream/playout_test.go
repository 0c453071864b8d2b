package audiostream

import (
	"fmt"
	"testing"
)

// A program's messages need not fit frames, or samples. Its marks come back when what was before them has been heard.
func TestApplicationAudioIsPlayedUnchanged(t *testing.T) {
	var heard []string
	p := playout{rate: 8000, notify: func(m message) { heard = append(heard, string(m.bytes)) }}
	tick := func() {
		if frame := make([]int16, 2); p.pull(frame) {
			heard = append(heard, fmt.Sprint(frame))
		}
	}
	p.addBytes([]byte{1, 0, 2})
	tick()
	p.addBytes([]byte{0, 3, 0})
	p.mark(message{bytes: []byte("heard")}, message{})
	for range 4 {
		tick()
	}
	p.add([]int16{4, 5})
	p.mark(message{}, message{bytes: []byte("dropped")})
	p.drop(true)
	tick()
	if fmt.Sprint(heard) != "[[1 2] heard [3 0] dropped]" {
		t.Error(heard)
	}
	if err := p.add(make([]int16, int(maxAhead.Seconds())*p.rate+1)); err == nil {
		t.Error("a program can send any amount ahead")
	}
}
