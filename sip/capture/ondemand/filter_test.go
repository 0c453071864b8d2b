package ondemand

import "testing"

func TestAFilterTellsNamesakesApartByTheirDomain(t *testing.T) {
	f := Filter{User: "101@acme.example.com"}
	for header, want := range map[string]bool{
		`From: <sip:101@ACME.example.com:5060>`:                          true,
		`From: <sip:101@bolt.example.com>`:                               false,
		`From: <sip:102@acme.example.com>`:                               false,
		`Authorization: Digest username="101", realm="acme.example.com"`: true,
		`Authorization: Digest username="101", realm="bolt.example.com"`: false,
	} {
		if f.matchesText(nil, []byte(header+"\r\n")) != want {
			t.Errorf("%s: want a match: %t", header, want)
		}
	}
}
