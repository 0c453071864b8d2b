package leg

import (
	"testing"
	"time"
)

func TestINFOAtTheEndOfALongKeyIsACopy(t *testing.T) {
	var d Digits
	for at := range 2 {
		pressed := time.Unix(int64(2*at), 0)
		if !d.Take('5', ByEvent, pressed) || d.Take('5', ByInfo, pressed.Add(time.Second)) {
			t.Errorf("key %d does not count once", at)
		}
	}
}
