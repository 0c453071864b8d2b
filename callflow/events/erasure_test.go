package events

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store/personal"
)

func TestErasureReachesLogAndArchive(t *testing.T) {
	now, h := time.Now(), &Hub{own: &log{keep: 10}, others: map[string]*log{}}
	var events []*Event
	for range 11 {
		events = append(events, &Event{At: now, About: About{Customer: "c", From: "alice"}, Data: []byte(`{"from":"alice","to":"bob"}`)})
	}
	later := events[10]
	later.At = now.Add(time.Second)
	h.own.add(Place{"era", 1}, events, now)
	handedOut := h.own.read(PageRequest{}).Events
	_, err := h.Erase(personal.NewSet(personal.Tombstone{Subject: personal.Salt("s").User("c", "", "alice"), Until: now}), false)
	erased := 0
	for _, e := range h.own.all() {
		if e.From == "" && string(e.Data) == `{"from":"","to":"bob"}` && e.At.Equal(now) {
			erased++
		} else if e != later {
			t.Errorf("%+v", e)
		}
	}
	if err != nil || erased != 10 || handedOut[0].From != "alice" {
		t.Errorf("%d erased, a reader has %+v, %v", erased, handedOut[0], err)
	}
}
