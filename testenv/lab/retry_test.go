package lab

import (
	"errors"
	"testing"
	"testing/synctest"
)

func TestRetry(t *testing.T) {
	away, taken, wrong := errors.New("the database does not answer, and may have done what was asked"), errors.New("the name is taken; choose another"), errors.New("wrong")
	for name, c := range map[string]struct {
		come []error // what the attempts come to; the last one again and again
		want error
	}{
		"at once": {[]error{nil}, nil}, "later": {[]error{away, away, nil}, nil}, "made all the same": {[]error{away, taken}, nil},
		"taken by another": {[]error{taken}, taken}, "wrong": {[]error{away, wrong}, wrong}, "never": {[]error{away}, away},
	} {
		synctest.Test(t, func(t *testing.T) {
			attempt := 0
			err := Retry(t.Context(), func() error {
				attempt++
				return c.come[min(attempt, len(c.come))-1]
			})
			if !errors.Is(err, c.want) || attempt < len(c.come) {
				t.Errorf("%s: %v after %d attempts", name, err, attempt)
			}
		})
	}
}
