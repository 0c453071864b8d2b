package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestLadder(t *testing.T) {
	began := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	l := v1.Ladder{Parties: []v1.SIPParty{{Name: "caller", Kind: "caller", Address: "192.0.2.1:5060"}, {Name: "m1", Kind: "node"}, {Name: "b1", Kind: "node"}},
		Messages: []v1.SIPMessage{
			{At: began, From: 0, To: 1, Method: "INVITE", CSeq: 1, Media: "PCMA PCMU", Copies: 1},
			{At: began.Add(1500 * time.Microsecond), From: 1, To: 0, Method: "INVITE", Status: 180, Reason: "Ringing", CSeq: 1},
			{At: began.Add(2 * time.Second), From: 1, To: 2, Method: "INVITE", CSeq: 7},
			{At: began.Add(3 * time.Second), From: 2, To: 0, Method: "BYE", Status: 481, Reason: "Call/Transaction Does Not Exist\x1b[31m, and so on and so on", CSeq: 2},
		}, Omitted: 3}
	var b strings.Builder
	drawLadder(&b, l)
	want := `
          caller                    m1                        b1
          192.0.2.1:5060
   0.000  │──────── INVITE ────────►│                         │  1, PCMA PCMU, sent 2 times
   0.002  │◄───── 180 Ringing ──────│                         │  1 INVITE
   2.000  │                         │──────── INVITE ────────►│  7
   3.000  │◄─ 481 Call/Transaction Does Not Exist?[31m, an… ──│  2 BYE
3 messages before the last ones are not stored.
`
	if got := "\n" + b.String(); got != want {
		t.Errorf("%s", got)
	}
	b.Reset()
	drawLadder(&b, v1.Ladder{})
	if b.Len() == 0 {
		t.Error("nothing is said of a call without messages")
	}
}
