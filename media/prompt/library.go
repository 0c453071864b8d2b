package prompt

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// DefaultLanguage is the language of the built-in prompts, which is complete. It
// is spoken where a caller's language lacks a prompt.
const DefaultLanguage = "en"

// The sampling rates, in Hz, at which clips are available.
const (
	Narrowband = 8000
	Wideband   = 16000
	Fullband   = 48000 // derived from Wideband on first use, and cached
)

// Clip is a piece of mono sound. Its samples are shared, and must not be modified.
type Clip struct {
	PCM  []int16
	Rate int // in Hz: Narrowband, Wideband or Fullband
}

// Duration returns how long the clip plays.
func (c Clip) Duration() time.Duration {
	if c.Rate == 0 {
		return 0
	}
	return time.Duration(len(c.PCM)) * time.Second / time.Duration(c.Rate)
}

// recording is one clip at all rates; the zero value is no clip. Copies share the samples, which may be computed on first use.
type recording struct{ *rates }

type rates struct {
	narrowAndWide func() (narrow, wide []int16)
	full          func() []int16 // few callers need it, and it takes three times the memory
}

func newRecording(narrow, wide []int16, e edge) recording {
	return lazyRecording(func() ([]int16, []int16) { return narrow, wide }, e)
}

// lazyRecording calls decode once, when the samples are first needed.
func lazyRecording(decode func() (narrow, wide []int16), e edge) recording {
	decoded := sync.OnceValues(decode)
	return recording{&rates{narrowAndWide: decoded, full: sync.OnceValue(func() []int16 {
		_, wide := decoded()
		return triple(wide, e)
	})}}
}

func (r recording) exists() bool { return r.rates != nil }

// at returns the samples at a rate, or nil for an unsupported rate.
func (r recording) at(rate int) (pcm []int16) {
	switch {
	case !r.exists():
	case rate == Narrowband:
		pcm, _ = r.narrowAndWide()
	case rate == Wideband:
		_, pcm = r.narrowAndWide()
	case rate == Fullband:
		pcm = r.full()
	}
	return slices.Clip(pcm)
}

func (r recording) clip(rate int) Clip {
	if pcm := r.at(rate); pcm != nil {
		return Clip{PCM: pcm, Rate: rate}
	}
	return Clip{}
}

// Library is a set of prompts in one or more languages. See [Load].
type Library struct {
	languages map[string]map[ID]recording // by language tag in lower case
	music     recording                   // empty: the base's

	uploads            *uploads     // one customer's, searched first; may be nil
	uploadCache        *uploadCache // of all customers; nil: uploads are disabled
	base               *Library     // the fallback for missing prompts; may be nil
	numbers, customers scopes
	notes              []string
}

// Notes returns warnings about the operator's files that did not prevent loading.
func (l *Library) Notes() []string { return slices.Clone(l.notes) }

// Clip returns a prompt in a language (a BCP 47 tag in any case, such as
// "en-GB") at rate Narrowband, Wideband or Fullband. A prompt that the tag lacks is taken
// from the shorter tags ("en"), then from [DefaultLanguage]. An id that none of
// them has, or another rate, gives the empty clip, which plays as nothing.
func (l *Library) Clip(lang string, id ID, rate int) Clip {
	return l.Recording(lang, id).r.clip(rate)
}

// Has reports whether [Library.Clip] finds id in lang or its fallbacks.
func (l *Library) Has(lang string, id ID) bool {
	_, ok := l.find(fallbacks(lang), id)
	return ok
}

// Speaks reports whether id is recorded in lang itself, without the fallback to English.
func (l *Library) Speaks(lang string, id ID) bool {
	base, _, _ := strings.Cut(strings.ToLower(lang), "-")
	tags := fallbacks(lang)
	if base != DefaultLanguage {
		tags = tags[:len(tags)-1]
	}
	_, ok := l.find(tags, id)
	return ok
}

// Missing returns how many of a language's required prompts fall back to English.
func (l *Library) Missing(lang string) (missing, of int) {
	base, _, _ := strings.Cut(strings.ToLower(lang), "-")
	if base == "" || base == DefaultLanguage {
		return 0, 0
	}
	tags, texts := fallbacks(lang), Texts(base)
	tags = tags[:len(tags)-1]
	if texts == nil {
		texts = Texts(DefaultLanguage)
	}
	for _, t := range texts {
		if _, ok := l.find(tags, t.ID); !ok {
			missing++
		}
	}
	return missing, len(texts)
}

// Languages returns the tags of all languages that have a prompt, in lower case
// and sorted.
func (l *Library) Languages() []string {
	return slices.Sorted(maps.Keys(l.languages))
}

// Music returns the hold music, which loops without a click.
func (l *Library) Music(rate int) Clip { return l.musicHere().clip(rate) }

func (l *Library) musicHere() recording {
	for at := l; at != nil; at = at.base {
		if r, ok := at.uploads.find("", Music); ok {
			return r
		}
		if at.music.exists() {
			return at.music
		}
	}
	return recording{}
}

func (l *Library) find(tags []string, id ID) (recording, bool) {
	for _, tag := range tags {
		for at := l; at != nil; at = at.base {
			if r, ok := at.uploads.find(tag, id); ok {
				return r, true
			}
			if r, ok := at.languages[tag][id]; ok {
				return r, true
			}
		}
	}
	return recording{}, false
}

// fallbacks returns the tags to look in, best first: "de-CH" gives de-ch, de, en
// (the lookup of RFC 4647 section 3.4).
func fallbacks(lang string) []string {
	tag := strings.ToLower(lang)
	var tags []string
	for tag != "" {
		tags = append(tags, tag)
		cut := strings.LastIndexByte(tag, '-')
		if cut < 0 {
			break
		}
		tag = tag[:cut]
	}
	if !slices.Contains(tags, DefaultLanguage) {
		tags = append(tags, DefaultLanguage)
	}
	return tags
}
