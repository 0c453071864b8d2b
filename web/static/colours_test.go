package static

import "testing"

func TestPlainColours(t *testing.T) {
	const before = "a { top: 0; } @media print { b { color-scheme: light dark; --ink: light-dark(#111, #eee); }"
	const want = before + "@supports not (color: light-dark(red, red)) { b { color-scheme: light; --ink: #111; }} }"
	if got := string(withPlainColours([]byte(before + " }"))); got != want {
		t.Errorf("got %s", got)
	}
}
