package qrcode

import (
	"bytes"
	"fmt"
	"image/color"

	"github.com/boombuler/barcode/qr"
)

// Rows returns a string per row, with 1 for black and 0 for white. It lacks the white margin.
func Rows(text string) (rows []string, _ error) {
	picture, err := qr.Encode(text, qr.M, qr.Auto)
	if err != nil { // it quotes the text, which is a secret
		return nil, fmt.Errorf("encode a QR code: %d bytes do not fit", len(text))
	}
	for y := range picture.Bounds().Dy() {
		row := bytes.Repeat([]byte{'0'}, picture.Bounds().Dx())
		for x := range row {
			if picture.At(x, y) == color.Black {
				row[x] = '1'
			}
		}
		rows = append(rows, string(row))
	}
	return rows, nil
}
