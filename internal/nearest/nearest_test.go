package nearest

import (
	"testing"
)

func TestName(t *testing.T) {
	names := []string{"alice", "bob", "Büro", "de", "Example Telecom", "Example Telekom 2"}
	for typed, want := range map[string]string{
		"alise": "alice", "ailce": "alice", "ALICE": "alice", "bobb": "bob", "Buro": "Büro", "Exmple Telcom": "Example Telecom",
		"carol": "", "da": "", "": "", "bob": "",
	} {
		if got := Name(typed, names); got != want {
			t.Errorf("the nearest name to %q is %q, want %q", typed, got, want)
		}
	}
}
