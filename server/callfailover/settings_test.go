package callfailover

import (
	"slices"
	"strings"
	"testing"
)

func TestStandbySettings(t *testing.T) {
	good := Settings{Standby: "b", StandbyURLs: "HTTPS://B.example.com/, http://10.2.0.1:8080"}
	want := []string{"wss://b.example.com/sip", "ws://10.2.0.1:8080/sip"}
	if _, err := good.Check(nil, true, "all"); err != nil || !slices.Equal(good.StandbySockets(), want) {
		t.Errorf("%q, %v", good.StandbySockets(), err)
	}
	if _, err := good.Check(nil, false, "all"); err == nil {
		t.Error("a standalone node has a standby site")
	}
	for _, bad := range []Settings{
		{StandbyURLs: "https://b.example.com"}, {StandbyAddresses: true},
		{Standby: "b", StandbyURLs: "b.example.com"}, {Standby: "b", StandbyURLs: "https://b.example.com/join"},
		{Standby: "b", StandbyURLs: "https://b.example.com;script-src *"},
	} {
		if _, err := bad.Check(nil, true, "all"); err == nil || !strings.Contains(err.Error(), "--standby-") {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}
