package dtmf

import "testing"

// sent is a packet from a Sender.
type sent struct {
	timestamp uint32
	marker    bool
	payload   [4]byte
}

// packetsOf returns the packets of one digit.
func packetsOf(t testing.TB, d Digit, timestamp, duration uint32) []sent {
	t.Helper()
	s, err := NewSender(d, timestamp, duration, 160, -10)
	if err != nil {
		t.Fatal(err)
	}
	var all []sent
	for {
		var p sent
		var ok bool
		if p.timestamp, p.marker, ok = s.Next(p.payload[:]); !ok {
			return all
		}
		all = append(all, p)
	}
}

func TestSenderFollowsRFC4733(t *testing.T) {
	all := packetsOf(t, '#', 1000, 400)
	want := []sent{
		{1000, true, [4]byte{11, 10, 0, 160}},
		{1000, false, [4]byte{11, 10, 1, 64}},
		{1000, false, [4]byte{11, 0x80 | 10, 1, 144}},
		{1000, false, [4]byte{11, 0x80 | 10, 1, 144}},
		{1000, false, [4]byte{11, 0x80 | 10, 1, 144}},
	}
	if len(all) != len(want) {
		t.Fatalf("%d packets: %v", len(all), all)
	}
	for i := range want {
		if all[i] != want[i] {
			t.Errorf("packet %d is %v, want %v", i, all[i], want[i])
		}
	}
}

func TestSenderRefusals(t *testing.T) {
	for name, err := range map[string]error{
		"key":      second(NewSender('x', 0, 800, 160, 0)),
		"duration": second(NewSender('1', 0, 0, 160, 0)),
		"step":     second(NewSender('1', 0, 800, 0, 0)),
		"level":    second(NewSender('1', 0, 800, 160, 1)),
	} {
		if err == nil {
			t.Errorf("took a wrong %s", name)
		}
	}
}

func second(_ *Sender, err error) error { return err }
