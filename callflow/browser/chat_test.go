package browser

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

func TestReadersOfTheChatGetNoAddresses(t *testing.T) {
	var log textlog.Log
	now := time.Unix(1, 0)
	log.Merge(textlog.Message{ID: "1", Text: "notes.txt", At: now, FileSize: 1, Guest: textlog.Guest{Network: "192.0.2.1/32", Since: now}})
	sent, err := json.Marshal(reader{since: now, sees: roster.SeesMasked}.readChat(&log, 0))
	if err != nil || !strings.Contains(string(sent), "notes.txt") || strings.Contains(string(sent), "192.0.2.1") {
		t.Errorf("a page gets %s: %v", sent, err)
	}
}

func TestWhoReadsWhat(t *testing.T) {
	var m meeting
	early, now := time.Unix(1, 0), time.Unix(2, 0)
	m.chat.Merge(
		textlog.Message{ID: "unannounced", At: early},
		textlog.Message{ID: "early", At: early, ForLatecomers: true},
		textlog.Message{ID: "breakout", At: early, ForLatecomers: true, Group: 1},
		textlog.Message{ID: "before the move", At: now, Group: 1},
		textlog.Message{ID: "new", At: now},
	)
	for kind, to := range map[textlog.Kind]store.ParticipantID{textlog.Private: "ben", textlog.Receipt: "ann"} {
		if err := m.signals.Post(now, textlog.Signal{Kind: kind, To: to, Message: textlog.Message{ID: "secret"}}); err != nil {
			t.Fatal(err)
		}
	}
	moved := RoomEntry{1, now.Add(time.Second)}
	positions := map[store.ParticipantID]position{}
	for _, c := range []struct {
		reader
		want string
	}{
		{reader{id: "ann", since: now, sees: roster.SeesNumbers}, "new"},
		{reader{id: "ben", since: now, sees: roster.SeesMasked}, "new secret"},
		{reader{id: "eve", history: true}, ""},
		{reader{id: "eve", history: true, since: now}, ""},
		{reader{id: "eve", history: true, since: now, sees: roster.SeesMasked}, "early new"},
		{reader{id: "eve", history: true, since: now, sees: roster.SeesMasked, room: 1, entered: moved}, "breakout"},
		{reader{id: "eve", history: true, since: now, sees: roster.SeesMasked, room: 1, entered: moved}, ""},
	} {
		at := positions[c.id]
		messages, signals := c.read(&m, &at, now)
		positions[c.id] = at
		var got []string
		for _, message := range messages {
			got = append(got, message.ID)
		}
		for _, signal := range signals {
			got = append(got, signal.ID)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v reads %q, want %q", c.reader, got, c.want)
		}
	}
}

func TestAPageRestoresOnlyWhatItWasSent(t *testing.T) {
	signer := historySigner{func() [][]byte { return [][]byte{[]byte("secret")} }, "call"}
	signed := signer.sign([]textlog.Message{{ID: "1", Text: "yes", Group: 1, ForLatecomers: true}})
	if len(signer.verified(signed)) != 1 || len(historySigner{signer.keys, "another call"}.verified(signed)) != 0 {
		t.Error("the signature must hold for its call, and no other")
	}
	for _, change := range []string{
		`{"id":"2"}`, `{"from":"ann"}`, `{"name":"Ann"}`, `{"text":"no"}`, `{"at":"2030-01-01T00:00:00Z"}`, `{"group":0}`,
		`{"broadcast":true}`, `{"fileSize":1}`, `{"guest":{"network":"x"}}`, `{"signature":null}`,
	} {
		changed := signed[0]
		if err := json.Unmarshal([]byte(change), &changed); err != nil || len(signer.verified([]signedMessage{changed})) != 0 {
			t.Errorf("a message with %s is restored: %v", change, err)
		}
	}
}
