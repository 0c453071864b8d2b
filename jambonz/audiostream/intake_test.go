package audiostream

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// streamOf runs a stream whose application sends these messages and then disconnects. It returns the stream's error.
func streamOf(t *testing.T, share Share, messages ...object) error {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := socket.Accept(w, r, 1<<20)
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()
		for _, m := range append(messages, object{"type": "disconnect"}) {
			text, _ := json.Marshal(m)
			_ = conn.WriteText(text) // the stream may have ended
		}
		for err == nil {
			_, _, err = conn.Read()
		}
	}))
	defer server.Close()
	address, _ := url.Parse(strings.Replace(server.URL, "http", "ws", 1))
	want := &verb.Listen{}
	want.Rate, want.Back.Rate = 8000, 8000
	stream, err := Open(t.Context(), new(net.Dialer).DialContext, share, address, want, About{})
	if err != nil {
		t.Fatal(err)
	}
	return stream.Run(context.Background())
}

func playAudio(rate int, length time.Duration) object {
	pcm := make([]byte, 2*int(length.Seconds()*float64(rate)))
	return object{"type": "playAudio", "data": object{"audioContentType": "raw", "sampleRate": rate, "audioContent": pcm}}
}

func TestLimitsOfAStream(t *testing.T) {
	intake := NewIntake(isolate.NewWorkers(hclog.NewNullLogger()), nil)
	if _, err := intake.buffers.Take("greedy", customerBuffer); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		share   Share
		message object
		want    string
	}{
		"a short sound":           {intake.For("greedy"), playAudio(24000, time.Second), ""},
		"a long sound":            {intake.For("acme"), playAudio(16000, time.Minute), ""},
		"beyond the share":        {intake.For("greedy"), playAudio(8000, 30*time.Second), "128 MiB of buffered audio"},
		"an unusual rate":         {intake.For("acme"), playAudio(383_999, time.Millisecond), "send one of [8000 "},
		"a mark with a long name": {intake.For("acme"), object{"type": "mark", "data": object{"name": strings.Repeat("x", 2000)}}, "limit of 1000 bytes"},
	} {
		if err := streamOf(t, c.share, c.message); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	if used := intake.buffers.Used(); used != customerBuffer {
		t.Errorf("streams that have ended still hold %d bytes", used-customerBuffer)
	}
}

func TestStreamIsPacedAfterABurst(t *testing.T) {
	var p pace
	now := time.Unix(1000, 0)
	if wait := p.delay(paceBurst, now); wait > 0 {
		t.Errorf("the burst waits for %v", wait)
	}
	if wait := p.delay(paceRate, now); wait != time.Second {
		t.Errorf("a second's bytes wait for %v", wait)
	}
	if wait := p.delay(0, now.Add(time.Second)); wait <= 0 {
		t.Error("empty messages are free")
	}
}

func TestTickDoesNotAllocateForAStream(t *testing.T) {
	s := &Stream{want: &verb.Listen{Mix: "stereo"}, unsent: make(chan outgoing, 1), spare: make(chan []int16, 1)}
	frame := make([]int16, 160)
	if n := testing.AllocsPerRun(10, func() { s.Push(frame, frame); s.spare <- (<-s.unsent).pcm }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
