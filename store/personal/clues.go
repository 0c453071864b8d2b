package personal

import "slices"

// Clues are plain pieces of a subject's numbers, names and keys. Each text that mentions the subject contains one of them; for a
// number, after the replacements of [Fillers].
type Clues []string

func (clues Clues) with(c class, text string) Clues {
	if c == numberClass { // its forms differ in their beginnings
		text = text[max(len(text)-minDigits, 0):]
	}
	if slices.Contains(clues, text) {
		return clues
	}
	return append(slices.Clip(clues), text)
}

// Fillers returns pairs of an old and a new text. Replacing one after the other joins the digits of a number in any notation.
func Fillers() (pairs [][2]string) {
	for pair := range slices.Chunk(innerNotations, 2) {
		pairs = append(pairs, [2]string(pair))
	}
	for _, separator := range separators {
		pairs = append(pairs, [2]string{string(separator), ""})
	}
	return pairs
}
