package raftgroup

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestEntriesReachAServerSoonAfterItsReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		down := errors.New("down")
		back := time.Now().Add(time.Hour)
		send := func() error {
			if time.Now().Before(back) {
				return down
			}
			return nil
		}
		if err := resend(t.Context(), send, func() bool { return true }); err != nil || time.Since(back) > resendInterval {
			t.Errorf("%v, %v after the return", err, time.Since(back))
		}
		back = time.Now().Add(time.Hour)
		deposed := time.Now().Add(time.Minute)
		if err := resend(t.Context(), send, func() bool { return time.Now().Before(deposed) }); err != down || time.Since(deposed) > resendInterval {
			t.Errorf("%v, %v after the end of the leadership", err, time.Since(deposed))
		}
	})
}
