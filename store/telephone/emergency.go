package telephone

import (
	"strings"

	"github.com/nyaruka/phonenumbers"
)

// longestShort is the length of the longest number that is called in an emergency anywhere.
const longestShort = 6

// Emergency reports whether a dialled number reaches an emergency service in this country or, if it is short, in any.
func (c Country) Emergency(dialled string) bool {
	digits, plus, ok := digitsOf(dialled)
	if !ok || plus || digits == "" {
		return false
	}
	if c.region != "" && phonenumbers.ConnectsToEmergencyNumber(digits, c.region) {
		return true
	}
	if len(digits) > longestShort || strings.ContainsAny(digits, "*#") {
		return false
	}
	for region := range phonenumbers.GetSupportedRegions() {
		if phonenumbers.IsEmergencyNumber(digits, region) {
			return true
		}
	}
	return false
}

// LocalEmergency reports whether digits are exactly an emergency number of this country. If the country is unknown, those are the two
// that every mobile phone takes for one (3GPP TS 22.101).
func (c Country) LocalEmergency(digits string) bool {
	if c.region == "" {
		return digits == "112" || digits == "911"
	}
	return strings.Trim(digits, "0123456789") == "" && phonenumbers.IsEmergencyNumber(digits, c.region)
}
