package configfile

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// These functions are a field's tidy.

func tidyName(_ *session, _ values, text string) string {
	name, _ := store.CleanName(text)
	return cmp.Or(name, text)
}

func tidyEmail(_ *session, _ values, text string) string {
	address, _, _ := store.CleanEmail(text)
	return cmp.Or(address, text)
}

func tidyLanguage(_ *session, _ values, text string) string { return store.Language(text) }

func tidyDomain(_ *session, _ values, text string) string {
	return store.FoldDomain(strings.TrimSpace(text))
}

func tidyUpper(_ *session, _ values, text string) string { return strings.ToUpper(text) }

// tidyNumber writes an international number with its plus sign, so that a node of any country reads it alike.
func tidyNumber(s *session, _ values, text string) string {
	if text == "" {
		return ""
	}
	digits, err := s.config.Country.Typed(text)
	if err != nil {
		return text
	}
	if global, err := s.config.Country.Typed("+" + digits); err == nil && global == digits {
		return "+" + digits
	}
	return digits
}

// tidyPrefix is tidyNumber for the beginning of a number.
func tidyPrefix(s *session, _ values, text string) string {
	if digits, err := s.config.Country.Prefix(text); err == nil {
		return withPlus(digits)
	}
	return text
}

// withPlus marks a stored prefix as international. Without it, a node would take 86 for a national prefix where that is 8.
func withPlus(prefix string) string {
	if prefix == "" || prefix == store.AnyNumber {
		return prefix
	}
	return "+" + prefix
}

// markPrefixes applies withPlus to the texts at a path of a response. member selects them within objects.
func markPrefixes(view body, path, member string) {
	view.set(path, shape.MapTexts(view.get(path), "", func(name, text string) string {
		if name != member {
			return text
		}
		return withPlus(text)
	}))
}

// tidyCodeSpace lets a code space be written as the number whose digits it has.
func tidyCodeSpace(s *session, v values, text string) string {
	if strings.HasPrefix(text, "+") {
		return strings.TrimPrefix(tidyNumber(s, v, text), "+")
	}
	return text
}

func tidyWeekSpan(_ *session, _ values, text string) string {
	if span, err := week.Parse(text); err == nil && text != "" {
		return span.String()
	}
	return text
}
