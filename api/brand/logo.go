package brand

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	_ "image/gif" // for image.Decode
	_ "image/jpeg"
	"image/png"
	"time"

	"github.com/conclave-voice/conclave/internal/isolate"
)

// The limits of an uploaded image.
const (
	MaxUpload = 2 << 20 // bytes
	MaxSide   = 4096    // pixels
)

// LogoBox is the size that a logo is scaled to fit: enough for screens of triple density, and within store.MaxLogoSize
// even if it does not compress.
var LogoBox = image.Pt(480, 120)

// ConvertLogo returns a PNG image that fits a box. It has only the pixels of the upload, so no metadata or appended content is
// ever served.
var ConvertLogo = isolate.Task[image.Point, []byte]{Name: "logo", Time: 10 * time.Second, Do: convertLogo}

func init() { ConvertLogo.ServeIfChild() }

func convertLogo(box image.Point, file []byte) ([]byte, error) {
	header, _, err := image.DecodeConfig(bytes.NewReader(file))
	switch {
	case errors.Is(err, image.ErrFormat):
		return nil, errors.New("the logo is not a PNG, JPEG or GIF image; export other formats, such as SVG and WebP, as PNG")
	case err != nil:
		return nil, damaged(err)
	case header.Width > MaxSide || header.Height > MaxSide:
		return nil, fmt.Errorf("the logo has %d × %d pixels; scale it down to at most %d a side", header.Width, header.Height, MaxSide)
	}
	decoded, _, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, damaged(err)
	}
	small := shrink(decoded, box)
	if !visibleOnWhite(small) {
		return nil, errors.New("the logo is white or transparent, and is shown on white; upload a version for light backgrounds")
	}
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small); err != nil {
		return nil, fmt.Errorf("encode the logo: %w", err)
	}
	return out.Bytes(), nil
}

func damaged(err error) error {
	return fmt.Errorf("the logo cannot be decoded (%w); save it again as PNG", err)
}

// shrink scales an image down to fit a box. Each pixel is the average of those that it covers.
func shrink(from image.Image, box image.Point) *image.NRGBA {
	area := from.Bounds()
	size := area.Size()
	if size.X > box.X || size.Y > box.Y {
		scale := min(float64(box.X)/float64(size.X), float64(box.Y)/float64(size.Y))
		size = image.Pt(max(int(float64(size.X)*scale+0.5), 1), max(int(float64(size.Y)*scale+0.5), 1))
	}
	source := func(x, y int) image.Point { return area.Min.Add(image.Pt(x*area.Dx()/size.X, y*area.Dy()/size.Y)) }
	to := image.NewNRGBA(image.Rectangle{Max: size})
	for y := range size.Y {
		for x := range size.X {
			to.Set(x, y, average(from, image.Rectangle{Min: source(x, y), Max: source(x+1, y+1)}))
		}
	}
	return to
}

// average works on premultiplied values, so transparent pixels do not darken the edges.
func average(from image.Image, area image.Rectangle) color.Color {
	if area.Size() == image.Pt(1, 1) { // premultiplying rounds, so a logo would change with each export and import
		return from.At(area.Min.X, area.Min.Y)
	}
	var sum [4]uint64
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			r, g, b, a := from.At(x, y).RGBA()
			sum = [4]uint64{sum[0] + uint64(r), sum[1] + uint64(g), sum[2] + uint64(b), sum[3] + uint64(a)}
		}
	}
	n := uint64(area.Dx() * area.Dy())
	return color.RGBA64{R: uint16(sum[0] / n), G: uint16(sum[1] / n), B: uint16(sum[2] / n), A: uint16(sum[3] / n)}
}

func visibleOnWhite(m *image.NRGBA) bool {
	const faintest = 16 // of 255
	for i := 0; i < len(m.Pix); i += 4 {
		darkest, alpha := int(min(m.Pix[i], m.Pix[i+1], m.Pix[i+2])), int(m.Pix[i+3])
		if (255-darkest)*alpha/255 >= faintest {
			return true
		}
	}
	return false
}
