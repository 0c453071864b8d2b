package emergency

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestOnlyAUsableLocationReplacesOurs(t *testing.T) {
	ours := pidfLO(store.SIPUser{Username: "ann", Realm: "conclave"}, store.CivicAddress{Country: "DE", Street: "</RD>"}, time.Time{})
	if !isLocation(ours) || !strings.Contains(ours, "<RD>&lt;/RD&gt;</RD>") {
		t.Error(ours)
	}
	for _, document := range []string{
		"", ours[:len(ours)-3], ours + strings.Repeat(" ", maxLocation), "<!DOCTYPE presence>" + ours, "<a><location-info/><method/></a>",
	} {
		if isLocation(document) {
			t.Errorf("%.80q is passed on", document)
		}
	}
}
