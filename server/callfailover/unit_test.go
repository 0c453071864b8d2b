package callfailover

import (
	"os"
	"regexp"
	"testing"
	"time"
)

func TestDebianUnitLeavesRoomForAStop(t *testing.T) {
	// The help of stop-timeout asks for margin. A hook's last removal may hang for hookTimeout.
	const margin, hookTimeout = 30 * time.Second, 20 * time.Second
	unit, err := os.ReadFile("../../deploy/debian/conclave.service")
	if err != nil {
		t.Fatal(err)
	}
	seconds := regexp.MustCompile(`(?m)^TimeoutStopSec=(\d+)$`).FindSubmatch(unit)
	if seconds == nil {
		t.Fatal("the unit has no TimeoutStopSec in seconds")
	}
	allowed, _ := time.ParseDuration(string(seconds[1]) + "s")
	if need := max(Defaults().StopTimeout, conferencesTimeout+addressesTimeout+handoverTime) + hookTimeout + margin; allowed < need {
		t.Errorf("the unit allows %v for a stop, which may need %v", allowed, need)
	}
}
