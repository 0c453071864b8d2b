package sounds

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
)

func silence(d time.Duration) prompt.Recording {
	return prompt.NewRecording(make([]int16, int(d.Seconds())*prompt.Wideband), prompt.Wideband)
}

func TestOneCustomerDoesNotEmptyTheCacheOfAnother(t *testing.T) {
	c, minute := newCache(), silence(time.Minute)
	c.add(&entry{customer: "other", key: "greeting", sound: minute})
	for i := range 100 {
		c.add(&entry{customer: "acme", key: fmt.Sprint(i), sound: minute})
	}
	for key, want := range map[string]bool{"greeting": true, "99": true, "71": true, "70": false} {
		if _, has := c.find(key, time.Time{}); has != want {
			t.Errorf("%s is cached: %t", key, has)
		}
	}
}

func TestOneVerbHasALimit(t *testing.T) {
	list, minute := New(Config{}).Playlist("acme"), silence(time.Minute)
	defer list.Close()
	for i := range 21 {
		if err := list.Add(minute); (err != nil) != (i == 20) || err != nil && !strings.Contains(err.Error(), "limit of 20m") {
			t.Errorf("minute %d: %v", i+1, err)
		}
	}
}

func TestSoundsThatPlayHaveAShareForEachCustomer(t *testing.T) {
	l := New(Config{})
	taken, err := l.playing.pool.Take("acme", int(customerPlaying-time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	defer taken()
	music, other := silence(time.Minute), silence(40*time.Second)
	calls := []*Playlist{l.Playlist("acme"), l.Playlist("acme")}
	for _, call := range calls {
		if err := call.Add(l.playing.find("acme", silence(time.Minute))); err != nil {
			t.Fatalf("calls with the same music do not share it: %v", err)
		}
	}
	if err := l.Playlist("acme").Add(other); err == nil || !strings.Contains(err.Error(), "playing 1h0m0s of different sounds") {
		t.Errorf("beyond the share: %v", err)
	}
	if err := l.Playlist("acme").Add(silence(freeLength)); err != nil {
		t.Errorf("a short sound: %v", err)
	}
	if err := l.Playlist("other").Add(music); err != nil {
		t.Errorf("another customer: %v", err)
	}
	for _, call := range calls {
		call.Close()
	}
	if err := l.Playlist("acme").Add(other); err != nil {
		t.Errorf("after the calls have ended: %v", err)
	}
}
