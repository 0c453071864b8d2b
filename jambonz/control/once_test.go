package control

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

func TestRequestIsCarriedOutOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Memory
		done := 0
		request := func(key Key, fails error) store.CallID {
			o, _ := m.Once(context.Background(), key, time.Now(), func() (Outcome, error) {
				time.Sleep(time.Second)
				done++
				return Outcome{Call: store.CallID(fmt.Sprint(done))}, fails
			})
			return o.Call
		}
		key := KeyOf("mine", "mute", "ann")
		var all sync.WaitGroup
		for range 3 {
			all.Go(func() {
				if got := request(key, nil); got != "1" {
					t.Errorf("of three at once, one has the outcome %q", got)
				}
			})
		}
		synctest.Wait()
		if _, err := m.Recall(key); !errors.Is(err, callinfo.ErrUnsure) {
			t.Errorf("while it is carried out: %v", err)
		}
		all.Wait()
		got := []store.CallID{request(KeyOf("mine", "mute", "bob"), nil), request(KeyOf("", "mute", "ann"), nil), request("fails", callinfo.ErrNotNow), request("fails", nil), request(key, nil)}
		time.Sleep(KeyTime)
		if got = append(got, request(key, nil)); fmt.Sprint(got) != "[2 3 4 5 1 6]" {
			t.Errorf("another request, one without a key, one that fails, that again, the first again, and much later: %v", got)
		}
	})
}
