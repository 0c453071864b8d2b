package rendezvous

import "testing"

func TestScoresAreFrozen(t *testing.T) {
	if fnv, sha := Score("room", "a-1"), ScoreSHA("abc"); fnv != 0xa8f0012b4a88276c || sha != 0xba7816bf8f01cfea {
		t.Errorf("%#x, %#x", fnv, sha)
	}
}
