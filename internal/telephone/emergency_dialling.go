package telephone

import (
	"slices"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"
)

// IsUniversalEmergency reports whether digits are 112 or 911, which a mobile phone connects in every country (3GPP TS 22.101).
func IsUniversalEmergency(digits string) bool { return digits == "112" || digits == "911" }

// IsVisitorsEmergency reports whether digits are a general emergency number that visitors dial in any country. Those from 100 to 199,
// such as 110, are left out, because abroad they are more likely mistyped extensions.
func IsVisitorsEmergency(digits string) bool {
	return IsUniversalEmergency(digits) || digits == "999" || digits == "000"
}

// mainEmergency has the countries that list 112 or 911 beside the number which they publish. Mobile networks translate those two, but
// the carrier of a SIP trunk may not know them.
var mainEmergency = map[Region]string{
	"AE": "999", "AU": "000", "BQ": "911", "BR": "190", "CA": "911", "CC": "000", "CL": "133", "CO": "123", "CR": "911", "CW": "911",
	"CX": "000", "DO": "911", "EC": "911", "HK": "999", "IR": "110", "JM": "119", "JO": "911", "MY": "999", "PH": "911", "SA": "911",
	"TW": "110", "US": "911", "VE": "911",
}

// GeneralEmergency returns the country's numbers for any kind of emergency, the best first.
func (r Region) GeneralEmergency() []string {
	if r == "" {
		return []string{"911", "112"}
	}
	var numbers []string
	for _, n := range []string{mainEmergency[r], "112", "911", "999", "000", "111", "110"} {
		if r.IsEmergency(n) && !slices.Contains(numbers, n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// EmergencyAtCarrier returns the number by which the country's carriers know an emergency number. That differs only for 112 and 911.
func (r Region) EmergencyAtCarrier(digits string) string {
	if r == "" || !IsUniversalEmergency(digits) {
		return digits
	}
	if general := r.GeneralEmergency(); len(general) > 0 {
		return general[0]
	}
	return digits
}

// internationalPrefixes are the common ones. A visitor may dial that of its own country.
var internationalPrefixes = []string{"00", "011", "0011", "010", "810"}

// callerIDCodes hide or show the caller's number for one call. People dial them by habit, and some phones add them to every number.
var callerIDCodes = []string{"*82", "*31#", "#31#", "*31*"}

// nationalCallerIDCodes are those that look like a part of the number.
var nationalCallerIDCodes = map[Region][]string{"AU": {"1831", "1832"}, "GB": {"141", "1470"}, "JP": {"184", "186"}}

// cutCallerIDCode returns the digits after one of callerIDCodes, or else all of them.
func cutCallerIDCode(digits string) string {
	for _, code := range callerIDCodes {
		if rest, found := strings.CutPrefix(digits, code); found {
			return rest
		}
	}
	return digits
}

const (
	// longestNational is the length of an emergency number after a country code and a national prefix, as in +353 0 112.
	longestNational = 7
	// longestInternational adds an outside line and an international prefix.
	longestInternational = longestNational + 5
)

// MayBeEmergency reports whether digits have the shape of an emergency number with prefixes. It is fast, and rules out most calls.
func MayBeEmergency(digits string) bool {
	digits = cutCallerIDCode(digits)
	if digits == "" || len(digits) > longestInternational || strings.Trim(digits, "0123456789") != "" {
		return false
	}
	return len(digits) <= longestNational || slices.ContainsFunc(internationalPrefixes, func(prefix string) bool {
		return strings.HasPrefix(digits, prefix) || strings.HasPrefix(digits[1:], prefix)
	})
}

// BareEmergency returns the emergency number that a caller in the country has dialled, without the prefixes before it. People dial
// for an outside line and for long distance by habit, and softphones add the country code.
func (r Region) BareEmergency(digits string) (bare string, found bool) {
	if r.IsEmergency(digits) || IsUniversalEmergency(digits) {
		return digits, true
	}
	if rest := cutCallerIDCode(digits); rest != digits {
		if !r.IsEmergency(rest) { // any other form may be an extension
			return "", false
		}
		return rest, true
	}
	for i := 1; i < len(digits)-1; i++ {
		prefix, rest := digits[:i], digits[i:]
		local := r.IsEmergency(rest) && r.isDiallingPrefix(prefix)
		// After any other prefix a foreign number may be an area code, as 0911 is in Germany.
		foreign := prefix == "9" && IsUniversalEmergency(rest)
		if (local || foreign) && !r.isSubscriber(digits) {
			return rest, true
		}
	}
	return "", false
}

// isDiallingPrefix reports whether people dial a prefix before a number of their own country.
func (r Region) isDiallingPrefix(prefix string) bool {
	code, national := r.Code(), phonenumbers.GetNddPrefixForRegion(string(r), true)
	outsideLines := []string{"", "9", "0"}
	switch code {
	case "1": // North American hotels and offices also use 8
		outsideLines = append(outsideLines, "8")
	case "64": // New Zealand's dials were numbered in reverse
		outsideLines = append(outsideLines, "1")
	}
	isCountryCode := func(s string) bool { return code != "" && (s == code || s == code+national) }
	for _, line := range outsideLines {
		rest, found := strings.CutPrefix(prefix, line)
		if !found {
			continue
		}
		if rest == "" || rest == national {
			return true
		}
		for _, international := range internationalPrefixes {
			if after, found := strings.CutPrefix(rest, international); found && isCountryCode(after) {
				return true
			}
		}
	}
	return isCountryCode(prefix) || slices.Contains(nationalCallerIDCodes[r], prefix)
}

// isSubscriber reports whether digits that are too long for an extension are a complete ordinary number in the country.
func (r Region) isSubscriber(digits string) bool {
	if len(digits) <= longestShort {
		return false
	}
	n, err := phonenumbers.ParseAndKeepRawInput(digits, string(r))
	// After an international prefix the parser has found the emergency number itself, which is no subscriber's.
	return err == nil && phonenumbers.IsValidNumber(n) && !r.IsEmergency(phonenumbers.GetNationalSignificantNumber(n))
}
