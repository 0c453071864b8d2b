package audiostream

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/soundfile"
)

// jambonz is the format of the verb listen: one JSON message, and then 16-bit little-endian samples. The frames of single speakers begin
// with their 36-character participant id.
type jambonz struct {
	stream *Stream
	about  About
}

type object = map[string]any

func text(o object) message {
	bytes, _ := json.Marshal(o) // it has text and numbers
	return message{bytes, true}
}

func (*jambonz) protocol() string { return "audio.drachtio.org" }

func (j *jambonz) first() []message {
	want, a := j.stream.want, j.about
	o := object{"callSid": a.Call, "accountSid": a.Account, "from": a.From, "to": a.To, "direction": a.Direction}
	if j.stream.member {
		o = object{"conferenceSid": a.Conference, "accountSid": a.Account}
	}
	o["sampleRate"], o["mixType"] = want.Rate, want.Mix
	maps.Copy(o, j.stream.metadata())
	return []message{text(o)}
}

func (j *jambonz) audio(track string, pcm []int16) message {
	b := make([]byte, 0, len(track)+2*len(pcm))
	if j.stream.want.Mix == "speakers" {
		b = append(b, track...)
	}
	for _, sample := range pcm {
		b = binary.LittleEndian.AppendUint16(b, uint16(sample))
	}
	return message{bytes: b}
}

func (*jambonz) key(digit byte) message { return text(object{"event": "dtmf", "dtmf": string(digit)}) }
func (*jambonz) last() message          { return message{} }

// clip is a whole sound.
type clip struct {
	Content []byte          `json:"audioContent"`
	Type    string          `json:"audioContentType"`
	Rate    json.RawMessage `json:"sampleRate"`
	ID      json.RawMessage `json:"id"`
	Name    string          `json:"name"` // of a mark
}

func (j *jambonz) take(ctx context.Context, m message) error {
	back := &j.stream.back
	if !m.text {
		return back.addBytes(m.bytes)
	}
	var said struct {
		Type string
		Data clip
	}
	if err := json.Unmarshal(m.bytes, &said); err != nil {
		return fmt.Errorf("invalid message from the application: %w", err)
	}
	if len(said.Data.Name)+len(said.Data.ID) > maxMarkName {
		return errMarkName
	}
	switch said.Type {
	case "playAudio":
		return j.play(ctx, said.Data)
	case "mark":
		marked := func(event string) message {
			return text(object{"type": "mark", "data": object{"name": said.Data.Name, "event": event}})
		}
		return back.mark(marked("playout"), marked("cleared"))
	case "killAudio", "clearMarks":
		back.drop(said.Type == "killAudio")
	case "disconnect":
		return errDone
	}
	return nil
}

func (j *jambonz) play(ctx context.Context, c clip) error {
	back, share := &j.stream.back, j.stream.share
	file := c.Content
	if c.Type == "raw" || c.Type == "" {
		rate, _ := strconv.Atoi(strings.Trim(string(c.Rate), `"`))
		if rate = cmp.Or(rate, back.rate); !soundfile.UsualRate(rate) {
			return fmt.Errorf("playAudio: sampleRate %d: send one of %v", rate, soundfile.UsualRates())
		}
		file = soundfile.WAV(samplesOf(c.Content), rate, true)
	}
	conversion := soundfile.Conversion{Longest: maxAhead, Rate: back.rate}
	sound, err := soundfile.Convert(ctx, share.intake.workers, string(share.customer), conversion, file)
	if err != nil {
		return fmt.Errorf("playAudio: %w", err)
	}
	if err := back.add(sound.PCM); err != nil {
		return err
	}
	done := func(status string) message {
		return text(object{"type": "playDone", "data": object{"id": c.ID, "status": status}})
	}
	return back.mark(done("completed"), done("interrupted"))
}
