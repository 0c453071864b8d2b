package brand

import (
	"math"
	"os"
	"regexp"
	"testing"
)

func colour(t *testing.T, text string) Colour {
	t.Helper()
	c, err := ParseColour(text)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestParseColour(t *testing.T) {
	for text, want := range map[string]string{"#1D4ED8": "#1d4ed8", "1d4ed8": "#1d4ed8", "#f80": "#ff8800",
		"red": "", "#12345": "", "#11223344": "", "": "", "#fff;x": ""} {
		if c, err := ParseColour(text); (err != nil) != (want == "") || err == nil && c.String() != want {
			t.Errorf("%q: %v, %v", text, c, err)
		}
	}
}

func TestContrast(t *testing.T) {
	for text, want := range map[string]float64{"#000": 21, "#fff": 1, "#767676": 4.54, "#f00": 4, "#00f": 8.59} {
		if got := contrast(colour(t, text), white); math.Abs(got-want) > 0.01 {
			t.Errorf("%s on white: %.2f, want %.2f", text, got, want)
		}
	}
}

// The other colours are read from the style sheets, so that a change there cannot break the promise unnoticed.
func TestEveryColourIsLegible(t *testing.T) {
	for _, file := range []string{"../../web/portal/assets/style.css", "../../web/meeting/assets/base.css"} {
		css, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for mode, theme := range []theme{light, dark} {
			sheet := map[string]Colour{}
			for _, m := range regexp.MustCompile(`(?m)^  --(\w+): light-dark\((#\w+), (#\w+)\);`).FindAllStringSubmatch(string(css), -1) {
				sheet[m[1]] = colour(t, m[2+mode])
			}
			if sheet["card"] != theme.card || sheet["paper"] != theme.paper {
				t.Fatalf("%s has other backgrounds: %v", file, sheet)
			}
			for i := range 8 * 8 * 8 {
				c := Colour{uint8(i / 64 * 255 / 7), uint8(i / 8 % 8 * 255 / 7), uint8(i % 8 * 255 / 7)}
				s := theme.shades(c)
				for _, pair := range [][2]Colour{
					{s.accent, theme.card}, {s.accent, theme.paper}, {s.accent, s.tint}, {s.onAccent, s.accent},
					{sheet["ink"], s.tint}, {sheet["soft"], s.tint}, {sheet["bad"], s.tint},
				} {
					if got := contrast(pair[0], pair[1]); got < minContrast {
						t.Fatalf("%s, brand %v: %v on %v has a contrast of %.2f", file, c, pair[0], pair[1], got)
					}
				}
			}
		}
	}
}

func TestALegibleColourIsKept(t *testing.T) {
	if blue := colour(t, "#1d4ed8"); light.shades(blue).accent != blue {
		t.Errorf("%v became %v", blue, light.shades(blue).accent)
	}
}
