package telephone

import (
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"
)

// longestShort is the length of the longest number that is called in an emergency anywhere.
const longestShort = 6

// Emergency reports whether a dialled number reaches an emergency service in this country or, if it is short, in any.
func (c Country) Emergency(dialled string) bool {
	number, _ := splitParameters(dialled)
	digits, plus, ok := digitsOf(number)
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

// LocalEmergency is Region.IsEmergency for this country.
func (c Country) LocalEmergency(digits string) bool { return c.Region().IsEmergency(digits) }

// Region is the ISO 3166-1 code of a country, such as DE, or empty if that is unknown.
type Region string

// Region returns the country's.
func (c Country) Region() Region { return Region(c.region) }

// Code returns the country code, such as 49, or "" if there is no such country.
func (r Region) Code() string {
	if code := phonenumbers.GetCountryCodeForRegion(string(r)); code != 0 {
		return strconv.Itoa(code)
	}
	return ""
}

// IsEmergency reports whether digits are exactly an emergency number of the country. If that is unknown, they are 112 and 911.
func (r Region) IsEmergency(digits string) bool {
	if r == "" {
		return IsUniversalEmergency(digits)
	}
	return strings.Trim(digits, "0123456789") == "" && phonenumbers.IsEmergencyNumber(digits, string(r))
}

// IsEmergencyURN reports whether a URI is urn:service:sos, or one of its services (RFC 5031).
func IsEmergencyURN(uri string) bool {
	service, _, _ := strings.Cut(uri, ".")
	return strings.EqualFold(service, "urn:service:sos")
}
