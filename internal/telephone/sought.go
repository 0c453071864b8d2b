package telephone

import (
	"strings"

	"github.com/nyaruka/phonenumbers/v2"
)

// shortestWhole is how many digits a number has, with that of its country, that is no part of another.
const shortestWhole = 9

// Sought reads a number, a part of one, or a name that a person looks for. All ways to write the number end
// in one of the texts, whatever stands before: a plus sign, 00, or the 0 of the country. There is at least one.
func (c Country) Sought(text string) []string {
	text = strings.TrimSpace(text)
	for _, scheme := range []string{"sip:", "sips:", "tel:"} {
		if len(text) > len(scheme) && strings.EqualFold(text[:len(scheme)], scheme) {
			text, _, _ = strings.Cut(text[len(scheme):], "@")
		}
	}
	phone := text
	if phonenumbers.IsAlphaNumber(phone) { // 1-800-FLOWERS
		phone = phonenumbers.ConvertAlphaCharactersInNumber(phone)
	}
	n := c.Read(phone)
	if !n.Known() {
		return []string{text}
	}
	if n.global != "" && len(n.global) >= shortestWhole {
		if whole, err := phonenumbers.Parse("+"+n.global, ""); err == nil && possible(whole) { // +44 (0)20 has a zero too many
			n.global = e164(whole)
		}
		if national := c.within(n.global); national != "" {
			return []string{n.global, national}
		}
		return []string{n.global}
	}
	if digits := strings.TrimLeft(n.dialled, "0"); digits != "" {
		return []string{digits}
	}
	return []string{n.dialled}
}
