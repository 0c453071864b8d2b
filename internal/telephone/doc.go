// Package telephone reads telephone numbers, and decides whether two texts are the same number.
//
// SIP (RFC 3966, RFC 4694, RFC 3261 section 19.1.6) and people write one number in many ways:
//
//	+18665552637   %2B18665552637   +1-866-555-2637   +18665552637;npdi;rn=+12025550100
//	8665552637;phone-context=+1     +1 (866) 555-2637     1-800-FLOWERS
//
// [Country.Read] parses a number from a SIP message, and [Country.Typed] one that a person has typed. Both return a
// [Number], whose [Number.Key] is stored: the digits of the international number without the plus sign. If the country
// is unknown, the key is the digits as they were dialled. SIP users that are not numbers ("alice", "conf-17") stay as
// they are.
//
// A missing plus sign changes nothing, because some carriers leave it out. Only a [Country] can tell what 089 and 0049
// mean. Its [Classifier] tells domestic destinations from foreign and premium-rate ones.
package telephone
