package telephone

import (
	"github.com/nyaruka/phonenumbers/v2"
	"golang.org/x/text/language"
	"golang.org/x/text/language/display"
)

// Stored reads the key of a number, to show it. A key has no plus sign, so digits that are a valid international number count as one.
func (c Country) Stored(key string) Number {
	n := c.Read(key)
	if n.global != "" {
		return n
	}
	prefixes := []string{"+"}
	if c.code == "1" { // North American numbers are also written without their trunk prefix
		prefixes = []string{"+1", "+"}
	}
	for _, prefix := range prefixes {
		whole, err := phonenumbers.Parse(prefix+key, "")
		if err == nil && phonenumbers.IsValidNumber(whole) && "+"+e164(whole) == prefix+key {
			return c.Read(prefix + key)
		}
	}
	return n
}

// Written is an international number as people write it, and the English name of its country; that is empty
// for numbers of several countries.
func (n Number) Written() (number, country string) {
	if n.global == "" {
		return n.Key(), ""
	}
	parsed, err := phonenumbers.Parse("+"+n.global, "")
	if err != nil {
		return n.String(), ""
	}
	if region, err := language.ParseRegion(phonenumbers.GetRegionCodeForNumber(parsed)); err == nil && region.IsCountry() {
		country = display.English.Regions().Name(region)
	}
	return phonenumbers.Format(parsed, phonenumbers.INTERNATIONAL), country
}
