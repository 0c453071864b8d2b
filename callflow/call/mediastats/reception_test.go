package mediastats

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestGrades(t *testing.T) {
	good := Rating{Seconds: 20, MOS: 4.4, WorstMOS: 4.3}
	for name, c := range map[string]struct {
		Reception
		in, out Grade
	}{
		"no report":      {Reception{}, Unknown, Unknown},
		"too short":      {Reception{Seconds: 1}, Unknown, Unknown},
		"no packets":     {Reception{Seconds: 20}, None, None},
		"on hold":        {Reception{Seconds: 20, Excused: true}, Unknown, Unknown},
		"no RTCP":        {Reception{Seconds: 20, Received: 9, Sent: 9, In: good}, Good, Unknown},
		"broken off":     {Reception{Seconds: 40, Received: 9, Sent: 9, In: good, Out: good, Silent: 20, Unheard: 15}, Stopped, Stopped},
		"a bad interval": {Reception{Seconds: 20, Received: 9, Sent: 9, In: Rating{Seconds: 20, MOS: 4.2, WorstMOS: 2}, Out: good}, Poor, Good},
	} {
		if in, out := c.Inbound(), c.Outbound(); in != c.in || out != c.out {
			t.Errorf("%s: %s and %s, want %s and %s", name, in, out, c.in, c.out)
		}
	}
}

// A node's last report replaces its earlier one, and those of two nodes add up.
func TestReportsOfSeveralNodes(t *testing.T) {
	steps := []store.CallStep{{Step: Step, Detail: ""}} // erased
	for _, r := range []Reception{
		{Since: 2, Seconds: 20, Received: 1000, Codec: "PCMA", In: Rating{Seconds: 20, MOS: 4, WorstMOS: 4}},
		{Since: 1, Seconds: 20, Received: 800, In: Rating{Seconds: 20, MOS: 2, WorstMOS: 1.5, Loss: 0.2}},
		{Since: 1, Seconds: 10, Received: 300, Silent: 6},
	} {
		steps = append(steps, store.CallStep{Step: Step, Detail: r.Encode()})
	}
	want := Reception{Since: 2, Seconds: 40, Received: 1800, Codec: "PCMA", In: Rating{Seconds: 40, MOS: 3, WorstMOS: 1.5, Loss: 0.1}}
	if got := ReceptionIn(steps); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}
