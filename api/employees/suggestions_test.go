package employees

import (
	"strings"
	"testing"
)

func TestUsernames(t *testing.T) {
	for name, want := range map[string]string{
		"Jürgen O'Neil": "jurgen.oneil", "李明": "user101", "Søren Groß-Łukasz": "soren.gross.lukasz", "İpek Işık": "ipek.isik",
		"Room 2": "room.2", "112": "user101", "Ann <b>": "ann.b", "Ｂｏｂ": "bob", strings.Repeat("abcd ", 12): "abcd.abcd.abcd.abcd.abcd.abcd",
	} {
		if got := usernames(name, "101")[0]; got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func TestNextExtension(t *testing.T) {
	for users, want := range map[string]string{
		"": "101", "101 102": "103", "0 201 202 900": "203", "109": "111", "299": "301", "01 02": "03", "49": "51", "98 99": "100",
	} {
		if got := nextExtension(strings.Fields(users), []string{"300"}, func(digits string) bool { return digits == "50" }); got != want {
			t.Errorf("after %q: %s, want %s", users, got, want)
		}
	}
}
