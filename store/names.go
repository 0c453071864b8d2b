package store

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// CleanName normalizes a name for storage, so that names that look alike are equal. It applies NFC, trims spaces, drops the invisible
// characters that come with pasted text, and turns line breaks and runs of spaces into one space. The error is ErrInvalid.
func CleanName(name string) (string, error) {
	if err := needed("name", name); err != nil {
		return "", err
	}
	var clean []rune
	last := ' '
	for _, letter := range norm.NFC.String(name) {
		switch {
		case unicode.IsSpace(letter):
			letter = ' '
			if last == ' ' {
				continue
			}
		case unicode.IsControl(letter):
			return "", refusal.Mark(invalid("name", name, "it has a control character; leave it out"), "", "format")
		case invisible(letter) && !(joins(letter) && joined(last)):
			continue
		}
		clean, last = append(clean, letter), letter
	}
	out := norm.NFC.String(strings.TrimSuffix(string(clean), " ")) // composes across dropped characters
	return out, needed("name", out)
}

func invisible(letter rune) bool {
	return unicode.In(letter, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, letter)
}

// joins reports whether a rune is a join control: U+200C or U+200D.
func joins(letter rune) bool { return unicode.Is(unicode.Join_Control, letter) }

// joined reports whether a join control affects the preceding rune, as in Persian, Hindi and emoji.
func joined(before rune) bool {
	return !unicode.In(before, unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Nd, unicode.P, unicode.Zs, unicode.Join_Control)
}

// Spellings returns the forms that an unnormalized stored name may have, likeliest first: as given, clean, decomposed, and with no-break
// spaces, a space at the ends, or a doubled space.
func Spellings(name string) []string {
	all := []string{name}
	clean, err := CleanName(name)
	if err != nil {
		return all
	}
	add := func(s string) {
		if !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	forms := []string{clean, norm.NFD.String(clean), strings.ReplaceAll(clean, " ", "\u00a0")}
	for _, end := range [][2]string{{"", ""}, {"", " "}, {" ", ""}, {" ", " "}} {
		for _, form := range forms {
			add(end[0] + form + end[1])
		}
	}
	for i, letter := range clean {
		if letter == ' ' {
			add(clean[:i] + " " + clean[i:])
		}
	}
	return all
}

// SameName reports whether people would read two names as the same.
func SameName(a, b string) bool {
	if a == b {
		return true
	}
	cleanA, errA := CleanName(a)
	cleanB, errB := CleanName(b)
	return errA == nil && errB == nil && cleanA == cleanB
}

// clean checks a name that must be unique.
func clean(field, name string) error {
	if err := needed(field, name); err != nil {
		return err
	}
	if kept, err := CleanName(name); err != nil || kept != name {
		return invalid(field, name, "it must be normalized by CleanName")
	}
	return nil
}

// Named is a kind of object that others refer to by name.
type Named string

const (
	NamedCustomer    Named = "customer"
	NamedAccount     Named = "account"
	NamedRoom        Named = "room"
	NamedApplication Named = "application"
	NamedTariff      Named = "tariff"
	NamedProduct     Named = "product"
	NamedCarrier     Named = "carrier"
	NamedUser        Named = "SIP user"
	NamedGroup       Named = "group"
)

// NameLister supplies the names that an error about a missing object may suggest.
type NameLister interface {
	// NamesOf returns sorted names that the scope may list. To bound its cost, it may leave some out.
	NamesOf(ctx context.Context, s Scope, kind Named) ([]string, error)
}
