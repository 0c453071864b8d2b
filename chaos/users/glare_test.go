package users

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/conclave-voice/conclave/testenv/caller"
)

func TestOnlyGlareIsRetriedAndOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for status, want := range map[int]int{491: 2, 500: 1} {
			sent := 0
			err := despiteGlare(func(context.Context) error { sent++; return &caller.Refused{Status: status} })(t.Context())
			if sent != want || err == nil {
				t.Errorf("%d: sent %d times, with %v", status, sent, err)
			}
		}
	})
}
