package telephone

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"
)

// territories groups the regions that call one another within one national numbering plan. A territory that is dialled as a foreign
// country is priced as one, and some are common targets of toll fraud. So Greenland, the Falklands and New Caledonia are in no group.
var territories = [][]string{
	{"US", "AS", "GU", "MP", "PR", "VI"},
	{"GB", "GG", "IM", "JE"},
	{"FR", "BL", "GF", "GP", "MF", "MQ", "PM", "RE", "YT"},
	{"AU", "CC", "CX"},
	{"NO", "SJ"},
	{"FI", "AX"},
	{"MA", "EH"},
	{"SH", "TA"},
}

func (c Country) domesticRegions() []string {
	if c.region == "" {
		return nil
	}
	for _, group := range territories {
		if slices.Contains(group, c.region) {
			return group
		}
	}
	return []string{c.region}
}

// DomesticCodes returns the calling codes of the country and its territories. Other countries may share them.
func (c Country) DomesticCodes() (codes []string) {
	for _, region := range c.domesticRegions() {
		if code := Region(region).Code(); !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
	}
	return codes
}

// Class is the kind of a destination, as seen from one country.
type Class int

// The classes.
const (
	Foreign  Class = iota
	Domestic       // in the country or its territories, including toll-free numbers
	Premium        // a premium-rate number of the country or its territories
)

// Classifier classifies destinations for one country. For the zero value all are foreign. Any goroutine may use it.
//
// It matches the library's patterns itself, because the library knows only complete numbers in assigned ranges. A network ignores
// surplus digits, so a premium number with one more digit is still one. And new ranges open between our releases.
type Classifier struct{ codes []codeRanges }

// codeRanges has the patterns of the national numbers under one calling code.
type codeRanges struct {
	code string
	// These match whole numbers of the country.
	premium, ordinary *regexp.Regexp
	// These match the beginning of any other number.
	premiumStart, foreignStart, domesticStart *regexp.Regexp
}

// Classifier compiles the country's numbering plans, which takes milliseconds.
func (c Country) Classifier() Classifier {
	var k Classifier
	for _, code := range c.DomesticCodes() {
		var own, others []*phonenumbers.PhoneMetadata
		for _, plan := range c.plans.GetMetadata() {
			switch {
			case strconv.Itoa(int(plan.GetCountryCode())) != code:
			case slices.Contains(c.domesticRegions(), plan.GetId()):
				own = append(own, plan)
			default:
				others = append(others, plan)
			}
		}
		k.codes = append(k.codes, compileRanges(code, own, others))
	}
	return k
}

// Classify takes the digits of an international number. One in an unknown range is domestic, unless it begins like a premium-rate
// number or like that of another country.
func (k Classifier) Classify(number string) Class {
	for _, r := range k.codes {
		if national, found := strings.CutPrefix(number, r.code); found {
			return r.classify(national)
		}
	}
	return Foreign
}

func (r codeRanges) classify(national string) Class {
	switch {
	case r.premium.MatchString(national):
		return Premium
	case r.ordinary.MatchString(national):
		return Domestic
	case r.premiumStart.MatchString(national):
		return Premium
	case r.domesticStart.MatchString(national) && !r.foreignStart.MatchString(national):
		return Domestic
	}
	return Foreign
}

// serviceCodeLength is that of 900 and its like. The library often lists only the assigned blocks of such a code.
const serviceCodeLength = 3

// compileRanges takes the plans of the country's own regions with a calling code, and those of the other countries that share it.
func compileRanges(code string, own, others []*phonenumbers.PhoneMetadata) codeRanges {
	var premium, premiumCodes, ordinary, foreign, domestic []string
	for _, plan := range own {
		premium = append(premium, patternsOf(plan.GetPremiumRate())...)
		if example := plan.GetPremiumRate().GetExampleNumber(); len(example) > serviceCodeLength {
			premiumCodes = append(premiumCodes, example[:serviceCodeLength])
		}
		ordinary = slices.Concat(ordinary, subscriberPatterns(plan),
			patternsOf(plan.GetTollFree(), plan.GetSharedCost(), plan.GetPager(), plan.GetUan(), plan.GetVoicemail()))

		// A carrier may act on a dialling prefix after the calling code, as in +1 1 876 or +1 011 44. 0 calls an operator under +1.
		foreign = append(foreign, plan.GetInternationalPrefix())
		if trunk := plan.GetNationalPrefix(); trunk != "" {
			foreign = append(foreign, trunk, "0")
		}
		if leading := plan.GetLeadingDigits(); leading != "" && len(others) > 0 {
			domestic = append(domestic, leading) // a new area code under +1 is hardly Jamaica's
		} else {
			domestic = append(domestic, `\d`)
		}
	}
	for _, plan := range others {
		if leading := plan.GetLeadingDigits(); leading != "" {
			foreign = append(foreign, leading)
		} else {
			foreign = append(foreign, subscriberPatterns(plan)...)
		}
	}
	return codeRanges{
		code: code, premium: anyOf(premium, "$"), ordinary: anyOf(ordinary, "$"),
		premiumStart: anyOf(slices.Concat(premium, premiumCodes), ""), foreignStart: anyOf(foreign, ""), domesticStart: anyOf(domestic, ""),
	}
}

func subscriberPatterns(plan *phonenumbers.PhoneMetadata) []string {
	return patternsOf(plan.GetFixedLine(), plan.GetMobile(), plan.GetVoip(), plan.GetPersonalNumber())
}

// noNumber is a pattern that matches no digits.
const noNumber = "NA"

// patternsOf returns noNumber for a kind of number that a plan lacks. The library's empty pattern would match the start of any number.
func patternsOf(kinds ...*phonenumbers.PhoneNumberDesc) (patterns []string) {
	for _, kind := range kinds {
		patterns = append(patterns, cmp.Or(kind.GetNationalNumberPattern(), noNumber))
	}
	return patterns
}

// anyOf matches a text that begins with one of the library's patterns, followed by end. A test compiles those of all regions.
func anyOf(patterns []string, end string) *regexp.Regexp {
	distinct := slices.Compact(slices.Sorted(slices.Values(patterns)))
	return regexp.MustCompile("^(?:" + strings.Join(distinct, "|") + ")" + end)
}
