package brand

import (
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// Colour is red, green and blue in sRGB.
type Colour [3]uint8

// ParseColour reads #rrggbb or #rgb, in any case, with or without the number sign. The error is store.ErrInvalid.
func ParseColour(text string) (Colour, error) {
	digits := []byte(strings.TrimPrefix(text, "#"))
	if len(digits) == 3 {
		digits = []byte{digits[0], digits[0], digits[1], digits[1], digits[2], digits[2]}
	}
	channels, err := hex.DecodeString(string(digits))
	if err != nil || len(channels) != 3 {
		return Colour{}, refusal.Mark(fmt.Errorf("%w colour %.32q: write it in hexadecimal, such as #1d4ed8", store.ErrInvalid, text),
			"colour", "colour")
	}
	return Colour(channels), nil
}

func (c Colour) String() string { return "#" + hex.EncodeToString(c[:]) }

// mix moves c by a percentage towards another colour.
func (c Colour) mix(other Colour, percent int) Colour {
	for i := range c {
		c[i] = uint8((int(c[i])*(100-percent) + int(other[i])*percent + 50) / 100)
	}
	return c
}

// luminance is the relative luminance of WCAG 2.2.
func (c Colour) luminance() (sum float64) {
	for i, weight := range [3]float64{0.2126, 0.7152, 0.0722} {
		if v := float64(c[i]) / 255; v <= 0.04045 {
			sum += weight * v / 12.92
		} else {
			sum += weight * math.Pow((v+0.055)/1.055, 2.4)
		}
	}
	return sum
}

// contrast is the contrast ratio of WCAG 2.2, from 1 to 21.
func contrast(a, b Colour) float64 {
	x, y := a.luminance(), b.luminance()
	return (max(x, y) + 0.05) / (min(x, y) + 0.05)
}

// minContrast is what text needs for level AA (WCAG 2.2, criterion 1.4.3).
const minContrast = 4.5

// theme has the neutral colours of the style sheets in light or dark mode. A test compares them.
type theme struct {
	card, paper Colour
	extreme     Colour // black or white, whichever is legible on them
	onAccent    Colour // one of the backgrounds, so the accent has contrast with it too
	tintPercent int    // of the brand's colour; with more, the style sheets' grey text would be too faint on it
}

var (
	white = Colour{0xff, 0xff, 0xff}
	light = theme{card: white, paper: Colour{0xf5, 0xf7, 0xf5}, onAccent: white, tintPercent: 10}
	dark  = theme{card: Colour{0x18, 0x1f, 0x1d}, paper: Colour{0x0f, 0x14, 0x13}, extreme: white, onAccent: Colour{0x0f, 0x14, 0x13},
		tintPercent: 14}
)

// shades are the colours that a brand replaces in one theme.
type shades struct {
	accent   Colour // links and primary buttons
	onAccent Colour // text on those buttons
	tint     Colour // the background of selected items
}

// shades darkens or lightens a colour until it is legible on all backgrounds of the theme.
func (t theme) shades(c Colour) shades {
	s := shades{accent: c, onAccent: t.onAccent, tint: t.card.mix(c, t.tintPercent)}
	tooFaint := func(background Colour) bool { return contrast(s.accent, background) < minContrast }
	for percent := 1; percent <= 100 && slices.ContainsFunc([]Colour{t.card, t.paper, s.tint}, tooFaint); percent++ {
		s.accent = c.mix(t.extreme, percent)
	}
	return s
}

// properties returns the CSS custom properties for a colour.
func properties(c Colour) map[string]string {
	l, d := light.shades(c), dark.shades(c)
	both := func(l, d Colour) string { return fmt.Sprintf("light-dark(%s, %s)", l, d) }
	return map[string]string{
		"--accent": both(l.accent, d.accent), "--on-accent": both(l.onAccent, d.onAccent), "--tint": both(l.tint, d.tint),
	}
}
