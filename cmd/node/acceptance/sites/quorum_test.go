package sites

import (
	"testing"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/tools"
)

const lostQuorum = `shows: A site loses its quorum, and so its service addresses. Callers of the surviving node hang up meanwhile.
sites: {a: 3}
service-addresses: true
rooms:
  red:
    home: a
    callers: 9 speakers at a
    stay: 15s
lasts: 45s
faults:
  - at 5s for 22s: kill a-1 a-2
`

func TestTimeWithoutAServiceAddressIsNotBilled(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("lost-quorum.yaml", []byte(lostQuorum))
	if err != nil {
		t.Fatal(err)
	}
	runScenario(t, s, run.Budgets(s), []string{check.Records, check.Money, check.Crashes})
}
