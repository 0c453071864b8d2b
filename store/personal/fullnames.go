package personal

import (
	"regexp"
	"strings"
)

// maxNameWords bounds the search for a full name.
const maxNameWords = 8

var wordOfName = regexp.MustCompile(`[\pL\pM\pN]+`)

// AlsoShownAs returns the subject with one more display name. A single word is ignored, because it could mean anything.
func (s Subject) AlsoShownAs(name string) Subject {
	if words := wordOfName.FindAllStringIndex(name, maxNameWords); len(words) > 0 {
		name = name[words[0][0]:words[len(words)-1][1]]
	}
	if !strings.Contains(name, " ") {
		return s
	}
	return s.with(fullNameClass, name)
}

// ScrubProse is Scrub for a text in which a username may be an ordinary word. It looks only for display names.
func (s Subject) ScrubProse(text string) string {
	if !s.isShownIn(unescaped(text)) {
		return text
	}
	return scrub(text, func(_, value string) bool { return s.isShownIn(value) })
}

func (s Subject) isShownIn(text string) bool {
	words := wordOfName.FindAllStringIndex(text, -1)
	for i, first := range words {
		for _, last := range words[i+1 : min(i+maxNameWords, len(words))] {
			if s.has(fullNameClass, text[first[0]:last[1]]) {
				return true
			}
		}
	}
	return false
}
