package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// Brand is the name, logo and colour of the operator or of a customer. Each may be empty.
type Brand struct {
	CustomerID CustomerID // empty for the operator's brand
	Name       string     // normalized by CleanName
	Colour     string     // #rrggbb, in lower case
	Logo       LogoID
}

// LogoID is the hash of a logo's image, so the image of an id never changes.
type LogoID string

// LogoIDOf returns the id of an image.
func LogoIDOf(image []byte) LogoID {
	hash := sha256.Sum256(image)
	return LogoID(hex.EncodeToString(hash[:16]))
}

// The limits of a brand.
const (
	MaxBrandName = 60        // characters
	MaxLogoSize  = 256 << 10 // bytes, as stored
)

// BrandEdit changes the fields that are not nil. An empty value removes the field.
type BrandEdit struct {
	Name, Colour *string
	Logo         *[]byte // a PNG image
}

// BrandReader is the part of Brands that the local replica has too.
type BrandReader interface {
	// Brand returns a customer's brand, or the operator's for an empty id. One that was never set has empty fields.
	Brand(ctx context.Context, c CustomerID) (Brand, error)
	// BrandOfRoom returns the brand of a room's customer. It is the zero Brand if there is none, or no such room.
	BrandOfRoom(ctx context.Context, id RoomID) (Brand, error)
	// Logo returns the PNG image of a logo that some brand has.
	Logo(ctx context.Context, id LogoID) ([]byte, error)
}

// Brands stores the brands.
type Brands interface {
	BrandReader
	// EditBrand changes a customer's brand, or the operator's for an empty id, and returns the result.
	EditBrand(ctx context.Context, c CustomerID, e BrandEdit) (Brand, error)
}

var hexColour = regexp.MustCompile(`^#[0-9a-f]{6}$`)

// Apply returns the brand after the edit. The error is ErrInvalid.
func (e BrandEdit) Apply(b Brand) (_ Brand, err error) {
	if e.Name != nil {
		b.Name = ""
		if *e.Name != "" {
			if b.Name, err = CleanName(*e.Name); err != nil {
				return b, err
			}
		}
		if utf8.RuneCountInString(b.Name) > MaxBrandName {
			return b, invalid("name", b.Name, fmt.Sprintf("shorten it to %d characters", MaxBrandName))
		}
	}
	if e.Colour != nil {
		b.Colour = *e.Colour
		if b.Colour != "" && !hexColour.MatchString(b.Colour) {
			return b, invalid("colour", b.Colour, "write it like #0f6b57")
		}
	}
	if e.Logo != nil {
		if len(*e.Logo) > MaxLogoSize {
			return b, invalid("size of the logo", len(*e.Logo), fmt.Sprintf("it must have at most %d bytes", MaxLogoSize))
		}
		b.Logo = ""
		if len(*e.Logo) > 0 {
			b.Logo = LogoIDOf(*e.Logo)
		}
	}
	return b, nil
}
