package brand

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func filled(width, height int, c color.Color) *image.NRGBA {
	m := image.NewNRGBA(image.Rect(0, 0, width, height))
	draw.Draw(m, m.Bounds(), image.NewUniform(c), image.Point{}, draw.Src)
	return m
}

func encoded(t *testing.T, encode func(io.Writer, image.Image) error, m image.Image) []byte {
	t.Helper()
	var file bytes.Buffer
	if err := encode(&file, m); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

var red = color.NRGBA{R: 255, A: 255}

func TestLogosAreScaledAndEncodedAgain(t *testing.T) {
	asJPEG := func(w io.Writer, m image.Image) error { return jpeg.Encode(w, m, nil) }
	asGIF := func(w io.Writer, m image.Image) error { return gif.Encode(w, m, nil) }
	for name, c := range map[string]struct {
		file []byte
		size image.Point
	}{
		"small PNG, with a script behind it": {append(encoded(t, png.Encode, filled(30, 20, red)), "<script>"...), image.Pt(30, 20)},
		"square JPEG":                        {encoded(t, asJPEG, filled(250, 250, red)), image.Pt(120, 120)},
		"a line as GIF":                      {encoded(t, asGIF, filled(MaxSide, 1, red)), image.Pt(480, 1)},
	} {
		out, err := convertLogo(LogoBox, c.file)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		m, err := png.Decode(bytes.NewReader(out))
		if err != nil || m.Bounds().Size() != c.size || bytes.Contains(out, []byte("<script>")) {
			t.Fatalf("%s: %v, %v", name, m.Bounds(), err)
		}
		if r, g, _, a := m.At(c.size.X-1, c.size.Y-1).RGBA(); r < 0xf000 || g > 0x1000 || a != 0xffff {
			t.Errorf("%s: the last pixel is %v", name, m.At(c.size.X-1, c.size.Y-1))
		}
	}
}

func TestTransparentPixelsDoNotDarkenEdges(t *testing.T) {
	m := filled(2, 2, color.Transparent)
	m.Set(0, 0, red)
	if got := shrink(m, image.Pt(1, 1)).NRGBAAt(0, 0); got != (color.NRGBA{R: 255, A: 63}) {
		t.Errorf("%v", got)
	}
}

func TestNoiseFitsTheStore(t *testing.T) {
	m := image.NewNRGBA(image.Rectangle{Max: LogoBox})
	_, _ = rand.NewChaCha8([32]byte{}).Read(m.Pix)
	if out, err := convertLogo(LogoBox, encoded(t, png.Encode, m)); err != nil || len(out) > store.MaxLogoSize {
		t.Errorf("%d bytes, %v", len(out), err)
	}
}

func TestUnusableLogosAreRefused(t *testing.T) {
	whole := encoded(t, png.Encode, filled(50, 50, red))
	for want, file := range map[string][]byte{
		"such as SVG":          []byte(`<svg xmlns="http://www.w3.org/2000/svg"/>`),
		"cannot be decoded":    whole[:len(whole)/2],
		"65535 × 65535 pixels": []byte("GIF89a\xff\xff\xff\xff\x00\x00\x00"), // only a header: nothing is allocated for it
		"white or transparent": encoded(t, png.Encode, filled(50, 50, color.White)),
	} {
		if _, err := convertLogo(LogoBox, file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
