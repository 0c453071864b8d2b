package cli

import (
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
)

// The list shows the actual charge, not a failed node's last report.
func TestListShowsCorrectedRecords(t *testing.T) {
	x := v1.XDR{DurationSeconds: 17, BilledSeconds: 60, Amount: money.Unit / 20, Cause: "node-failure"}
	if got := withCorrection(x); got.DurationSeconds != 17 || got.Cause != "node-failure" {
		t.Errorf("a record without a correction is shown as %+v", got)
	}
	x.Correction = v1.Correction{At: time.Unix(1, 0), DurationSeconds: 187, BilledSeconds: 187, Amount: money.Unit, Cause: "hangup"}
	if got := withCorrection(x); got.DurationSeconds != 187 || got.BilledSeconds != 187 || got.Amount != money.Unit || got.Cause != "hangup, corrected" {
		t.Errorf("%+v", got)
	}
}
