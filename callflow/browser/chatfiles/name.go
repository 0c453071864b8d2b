package chatfiles

import (
	"cmp"
	"strings"
	"unicode"
)

const (
	maxName  = 200 // bytes; file systems allow 255
	keptTail = 20  // bytes at the end of a longer name, for its extension
)

// CleanName returns a name without a path, and without the invisible characters that could disguise its extension.
func CleanName(name string) string {
	name = strings.Map(func(r rune) rune {
		switch {
		case r == '/' || r == '\\':
			return '_'
		case unicode.IsGraphic(r) || unicode.Is(unicode.Join_Control, r): // Persian and emoji need joiners
			return r
		}
		return -1
	}, name)
	name = strings.Trim(strings.Join(strings.Fields(name), " "), ". ")
	if len(name) > maxName {
		name = strings.ToValidUTF8(name[:maxName-keptTail-len("…")]+"…"+name[len(name)-keptTail:], "")
	}
	return cmp.Or(name, "file")
}
