package audiostream

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"

	"github.com/conclave-voice/conclave/media/codec/g711"
)

// twilio is the format of Twilio's Media Streams. The track of a single speaker is its participant's id.
type twilio struct {
	stream *Stream
	about  About
	sid    string
	law    *g711.Law

	mu       sync.Mutex
	sequence int
	chunks   map[string]int // by track
}

func newTwilio(s *Stream, about About) *twilio {
	return &twilio{stream: s, about: about, sid: "MZ" + rand.Text(), law: g711.MuLaw(), chunks: map[string]int{}}
}

// event is a message with what is particular to it. Numbers are strings in this format.
func (t *twilio) event(name string, body object) message {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sequence++
	return text(object{"event": name, "sequenceNumber": strconv.Itoa(t.sequence), "streamSid": t.sid, name: body})
}

func (*twilio) protocol() string { return "" }

func (t *twilio) first() []message {
	tracks := []string{inbound}
	if t.stream.want.Mix == "stereo" && !t.stream.member {
		tracks = append(tracks, outbound)
	}
	return []message{text(object{"event": "connected", "protocol": "Call", "version": "1.0.0"}),
		t.event("start", object{"streamSid": t.sid, "accountSid": t.about.Account, "callSid": t.call(), "tracks": tracks,
			"customParameters": t.stream.metadata(),
			"mediaFormat":      object{"encoding": "audio/x-mulaw", "sampleRate": 8000, "channels": 1}})}
}

func (t *twilio) call() string { return cmp.Or(t.about.Call, t.about.Conference) }

func (t *twilio) audio(track string, pcm []int16) message {
	payload := make([]byte, len(pcm))
	_, _ = t.law.Encode(payload, pcm) // there is room
	t.mu.Lock()
	t.chunks[track]++
	chunk := t.chunks[track]
	t.mu.Unlock()
	return t.event("media", object{"track": track, "chunk": strconv.Itoa(chunk), "timestamp": strconv.Itoa(20 * (chunk - 1)),
		"payload": payload})
}

func (t *twilio) key(digit byte) message {
	return t.event("dtmf", object{"track": "inbound_track", "digit": string(digit)})
}

func (t *twilio) last() message {
	return t.event("stop", object{"accountSid": t.about.Account, "callSid": t.call()})
}

func (t *twilio) take(_ context.Context, m message) error {
	var said struct {
		Event string
		Media struct{ Payload []byte }
		Mark  struct{ Name string }
	}
	if err := json.Unmarshal(m.bytes, &said); err != nil {
		return fmt.Errorf("invalid message from the application: %w", err)
	}
	switch back := &t.stream.back; said.Event {
	case "media":
		pcm := make([]int16, len(said.Media.Payload))
		_, _ = t.law.Decode(pcm, said.Media.Payload) // there is room
		return back.add(pcm)
	case "mark":
		if len(said.Mark.Name) > maxMarkName {
			return errMarkName
		}
		marked := text(object{"event": "mark", "streamSid": t.sid, "mark": object{"name": said.Mark.Name}})
		return back.mark(marked, marked)
	case "clear":
		back.drop(true)
	}
	return nil
}
