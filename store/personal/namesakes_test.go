package personal

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestLocalNamesHoldOnlyAtHome(t *testing.T) {
	s := Salt("s").User("acme", "key", "101@acme.example.com").AlsoLocallyNamed("101")
	if !s.In("acme", "").Is("101") || !s.In("", "key").Is("101") || !s.In("", "").Is("101@acme.example.com") {
		t.Error("a record of the user is not found")
	}
	if nowhere := s.In("", store.NoUser); nowhere.Is("101") || nowhere.Mentions("101@other.example.com") {
		t.Error("a namesake's record is found")
	}
	if !s.AlsoNamed("101").In("", "").Is("101") {
		t.Error("a record from before the user's move into the domain is not found")
	}
}
