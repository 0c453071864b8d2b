package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
)

// Queued writes are all started before the first waits for the disk. One whose wait fails is repeated, and is done only then.
func TestWritesShareTheirWaitForTheDisk(t *testing.T) {
	o := New(8, hclog.NewNullLogger())
	var log []string
	failing := true
	for i := range 3 {
		note := func(event string) { log = append(log, fmt.Sprint(event, i)) }
		o.Put(Write{Done: func() { note("done") }, Do: func(ctx context.Context) error {
			note("write")
			return Commit(ctx, func() error {
				note("sync")
				if i == 1 && failing {
					failing = false
					return errors.New("I/O error")
				}
				return nil
			})
		}})
	}
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan error)
	go func() { stopped <- o.Run(ctx) }()
	o.Flush(ctx)
	want := []string{"write0", "write1", "write2", "sync0", "sync1", "sync2", "done0", "write1", "sync1", "done1", "done2"}
	if !slices.Equal(log, want) {
		t.Errorf("%v\nwant\n%v", log, want)
	}
	stop()
	<-stopped
}

func TestWritesGatherUnlessOneIsUrgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := New(8, hclog.NewNullLogger())
		o.Gather = time.Second
		go func() { _ = o.Run(t.Context()) }()
		nothing := func(context.Context) error { return nil }
		for i, c := range []struct {
			then func()
			wait time.Duration
		}{
			{func() { o.Put(Write{Do: nothing, Urgent: true}) }, 0},
			{func() { o.Flush(t.Context()) }, 0},
			{func() { o.Put(Write{Do: nothing}) }, o.Gather},
		} {
			synctest.Wait()
			began, done := time.Now(), make(chan struct{})
			o.Put(Write{Do: nothing, Done: func() { close(done) }})
			c.then()
			<-done
			if waited := time.Since(began); waited != c.wait {
				t.Errorf("case %d: the write has waited for %v, want %v", i, waited, c.wait)
			}
		}
	})
}
