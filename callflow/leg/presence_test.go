package leg

import (
	"testing"

	"github.com/conclave-voice/conclave/sip/signaling"
)

func TestOnlyAProxysErrorDuringAHoldDeservesRetry(t *testing.T) {
	for name, c := range map[string]struct {
		failure        error
		expected, want bool
	}{
		"a busy proxy, on hold":           {&signaling.StatusError{Status: 503}, true, true},
		"a busy proxy, after three tries": {&signaling.StatusError{Status: 503}, false, false},
		"the phone has restarted":         {&signaling.StatusError{Status: 481}, true, false},
		"the proxy has timed out":         {&signaling.StatusError{Status: 408}, true, false},
		"nobody has responded":            {signaling.ErrTimeout, true, false},
		"another node has the call":       {signaling.ErrOvertaken, true, false},
	} {
		if got := deservesRetry(c.failure, c.expected); got != c.want {
			t.Errorf("%s: the retry is %v, want %v", name, got, c.want)
		}
	}
}
