package personal

import (
	"regexp"
	"strings"
)

// maxNameWords bounds the search for a full name.
const maxNameWords = 8

var wordOfName = regexp.MustCompile(`[\pL\pM\pN]+`)

// AlsoShownAs returns the subject with one more display name. A single word is ignored, because it could mean anything.
func (s Subject) AlsoShownAs(name string) Subject { return s.withFullName(fullNameClass, name) }

// NotShownAs returns the subject with a colleague's display name that contains one of its own, as Mary Ann Lee contains Ann Lee.
func (s Subject) NotShownAs(name string) Subject { return s.withFullName(longerNameClass, name) }

func (s Subject) withFullName(c class, name string) Subject {
	if words := wordOfName.FindAllStringIndex(name, maxNameWords); len(words) > 0 {
		name = name[words[0][0]:words[len(words)-1][1]]
	}
	if !strings.Contains(name, " ") {
		return s
	}
	return s.with(c, name)
}

// ScrubProse is Scrub for a text in which a username may be an ordinary word. It looks only for display names.
func (s Subject) ScrubProse(text string) string {
	if !s.isShownIn(unescaped(text)) {
		return text
	}
	return scrub(text, func(_, value string) bool { return s.isShownIn(value) })
}

// isShownIn tries the longest name at each word first.
func (s Subject) isShownIn(text string) bool {
	words := wordOfName.FindAllStringIndex(text, -1)
	for first := 0; first < len(words); first++ {
		for last := min(first+maxNameWords, len(words)) - 1; last > first; last-- {
			name := text[words[first][0]:words[last][1]]
			if s.has(fullNameClass, name) {
				return true
			}
			if s.has(longerNameClass, name) {
				first = last
			}
		}
	}
	return false
}
