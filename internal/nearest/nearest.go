package nearest

import (
	"fmt"
	"strings"
)

// maxEdits is the most by which a long name may differ. A short one may have one mistake in four characters.
const maxEdits = 3

// Name returns the most similar of the names, whatever its letter case, or "" if none is similar. The first of equals wins.
func Name(typed string, names []string) (best string) {
	a := []rune(strings.ToLower(typed))
	least := min((len(a)+1)/4, maxEdits) + 1
	for _, name := range names {
		b := []rune(strings.ToLower(name))
		if name == typed || max(len(a)-len(b), len(b)-len(a)) >= least {
			continue
		}
		if d := distance(a, b); d < least {
			best, least = name, d
		}
	}
	return best
}

// Hint returns a text such as ` (did you mean "alice"?)` for a message, or "" if no name is similar.
func Hint(typed string, names []string) string {
	if name := Name(typed, names); name != "" {
		return fmt.Sprintf(" (did you mean %q?)", name)
	}
	return ""
}

// distance counts the characters that are added, left out, replaced, or swapped with a neighbour (optimal string alignment).
func distance(a, b []rune) int {
	older, previous, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range a {
		older, previous, row = previous, row, older
		row[0] = i + 1
		for j := range b {
			replaced := previous[j]
			if a[i] != b[j] {
				replaced++
			}
			row[j+1] = min(replaced, row[j]+1, previous[j+1]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], older[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
