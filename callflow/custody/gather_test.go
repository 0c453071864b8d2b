package custody

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// Checkpoints that keep coming do not put the write off, and the last one is not left behind.
func TestCheckpointsGather(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a")
		a := s.nodes["a"]
		a.custody.config.Gather = DefaultGather
		for i := range 6 {
			a.custody.Keep("call", []byte(strconv.Itoa(i)))
			time.Sleep(DefaultGather * 3 / 10)
		}
		replicated := a.custody.Replicated(t.Context(), "call")
		if d, _ := s.stored("call"); !replicated || string(a.custody.open(d)) != "5" || a.puts.Load() != 2 {
			t.Errorf("the site has %q after %d puts", a.custody.open(d), a.puts.Load())
		}
		a.custody.Keep("call", []byte("leaving"))
		synctest.Wait()
		a.custody.Release("call")
		time.Sleep(2 * DefaultGather)
		if _, found := s.stored("call"); found || a.puts.Load() != 2 {
			t.Errorf("after the end: stored %v, %d puts", found, a.puts.Load())
		}
	})
}
