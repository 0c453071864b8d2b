package telephone

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"
)

// Country is the dialling context for numbers without a country code. With the zero value they are compared literally.
type Country struct {
	region string         // ISO 3166-1: "DE"
	code   string         // "49"
	trunk  string         // national prefix: "0"; may be empty
	abroad *regexp.Regexp // international prefix: "00"

	plans *phonenumbers.PhoneMetadataCollection // of all regions
}

// In returns the country with an ISO 3166-1 code such as DE, or none for "".
func In(region string) (Country, error) {
	region = strings.ToUpper(strings.TrimSpace(region))
	code := phonenumbers.GetCountryCodeForRegion(region)
	switch {
	case region == "":
		return Country{}, nil
	case code == 0:
		return Country{}, fmt.Errorf("country %q: there is none; write its two letters (ISO 3166-1), such as DE or US", region)
	}
	plans, err := phonenumbers.MetadataCollection()
	if err != nil {
		return Country{}, fmt.Errorf("read the numbering plans: %w", err)
	}
	abroad, err := dialledAbroad(plans, region)
	if err != nil {
		return Country{}, fmt.Errorf("country %q: %w", region, err)
	}
	c := Country{region: region, code: strconv.Itoa(code), trunk: phonenumbers.GetNddPrefixForRegion(region, true),
		abroad: abroad, plans: plans}
	if c.trunk == c.code { // North America dials 1 before national numbers, which gives the international one
		c.trunk = ""
	}
	return c, nil
}

// Code returns the country code, such as 49, or "" for no country.
func (c Country) Code() string { return c.code }

// dialledAbroad returns the pattern of a region's international prefix.
func dialledAbroad(plans *phonenumbers.PhoneMetadataCollection, region string) (*regexp.Regexp, error) {
	for _, m := range plans.GetMetadata() {
		if m.GetId() == region {
			return regexp.Compile("^(?:" + m.GetInternationalPrefix() + ")")
		}
	}
	return nil, errors.New("its numbering plan is unknown")
}

// of returns the country of a phone-context. A context is no prefix, but the scope in which the number is valid (RFC 3966 section 5.1.5).
// A domain names no country. Phones add theirs to the digits as the user has dialled them, so this country applies. Whoever calls the
// number must check that the domain is one of ours (Number.Domain).
func (c Country) of(context string) Country {
	digits, plus, _ := digitsOf(context)
	if !plus || c.code != "" && strings.HasPrefix(digits, c.code) {
		return c
	}
	for n := 1; n <= min(3, len(digits)); n++ { // no country code is a prefix of another
		code, err := strconv.Atoi(digits[:n])
		if err != nil {
			break
		}
		if there, err := In(phonenumbers.GetRegionCodeForCountryCode(code)); err == nil {
			return there
		}
	}
	return Country{}
}

// international converts digits dialled in this country without a plus sign to a number with country code. It returns "" if they are
// ambiguous, such as a short number or an international one without its plus sign.
func (c Country) international(digits string) string {
	if c.region == "" || len(digits) > maxRead {
		return ""
	}
	if c.trunk != "" && !strings.HasPrefix(digits, c.trunk) && !strings.HasPrefix(digits, c.code) && !c.abroad.MatchString(digits) {
		return "" // fast path for most numbers that carriers send without a plus sign
	}
	n, err := phonenumbers.ParseAndKeepRawInput(digits, c.region)
	if err != nil {
		return ""
	}
	certain := phonenumbers.IsValidNumber(n)
	switch n.GetCountryCodeSource() {
	case phonenumbers.PhoneNumber_FROM_NUMBER_WITH_IDD:
		certain = possible(n)
	case phonenumbers.PhoneNumber_FROM_DEFAULT_COUNTRY:
		if c.trunk != "" {
			certain = strings.HasPrefix(digits, c.trunk) && possible(n)
		}
	}
	if !certain {
		return ""
	}
	return e164(n)
}

// withoutNationalPrefix converts digits that lack the national prefix to a number with country code, or returns "". Only a phone-context
// of the whole country allows that: within an area, the digits may lack the area code too.
func (c Country) withoutNationalPrefix(digits, context string) string {
	if scope, plus, _ := digitsOf(context); !plus || scope != c.code || len(digits) > maxRead || strings.ContainsAny(digits, "*#") {
		return ""
	}
	n, err := phonenumbers.Parse("+"+c.code+digits, "")
	if err != nil || !phonenumbers.IsValidNumber(n) {
		return ""
	}
	return e164(n)
}

// maxRead bounds a number including its dialling prefixes. E.164 has 15 digits.
const maxRead = 24

func possible(n *phonenumbers.PhoneNumber) bool {
	return phonenumbers.IsPossibleNumberWithReason(n) == phonenumbers.IS_POSSIBLE
}

func e164(n *phonenumbers.PhoneNumber) string {
	return strings.TrimPrefix(phonenumbers.Format(n, phonenumbers.E164), "+")
}

// within returns the national form of one of this country's numbers.
func (c Country) within(global string) string {
	if rest, ours := strings.CutPrefix(global, c.code); ours && c.code != "" && rest != "" {
		return c.trunk + rest
	}
	return ""
}
