package roster

import "testing"

func TestWhichCallsAreRecorded(t *testing.T) {
	always := Party{Participant: "ann", Leg: Leg{Record: RecordRequest{Always: true}}}
	for name, c := range map[string]struct {
		other Leg
		want  bool
	}{
		"a person":              {Leg{}, true},
		"a fax":                 {Leg{Media: Media{Fax: true}}, false},
		"a queue":               {Leg{Use: UseWaiting}, false},
		"a mailbox's PIN":       {Leg{Use: UseConfidential}, false},
		"an emergency service":  {Leg{Record: RecordRequest{Barred: true}}, false},
		"a bridge that records": {Leg{Record: RecordRequest{Delegated: true}}, false},
	} {
		other := Party{Participant: "other", Leg: c.other}
		for _, both := range []Parties{{always, other}, {other, always}} {
			if _, got := both.Requester(); got != c.want {
				t.Errorf("a call with %s is recorded: %v, want %v", name, got, c.want)
			}
		}
	}
}
