package identity

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/store"
)

// signature is the header of STIR/SHAKEN (RFC 8224).
const signature = "Identity"

// Replaces is the header by which the call of a transfer takes the place of another (RFC 3891). No caller can pass it on.
const Replaces = "Replaces"

// date is needed to verify a signature (RFC 8224 section 6.2), and is passed on only with one.
const date = "Date"

func isSignature(h store.Header) bool { return h.Name == signature }

func isForVerifier(h store.Header) bool { return h.Name == signature || h.Name == date }

func isDate(h store.Header) bool {
	_, err := time.Parse("Mon, 02 Jan 2006 15:04:05 GMT", h.Value) // RFC 3261 section 20.17
	return h.Name == date && err == nil
}

// The most bytes of signatures, and of other headers, that are passed on. A header that does not fit is left out.
const (
	maxSignatures = 2048
	maxOthers     = 256
)

// Many phones answer by themselves if Alert-Info, Call-Info or an extension header says so, and each make has its own words for that.
// So only the values that are known to be harmless pass.
var (
	ringTone   = regexp.MustCompile(`(?i)^<(urn:alert:[a-z0-9:-]+|(https?://[a-z0-9.-]+/)?bellcore-dr[1-5])>$`) // RFC 7462
	callerInfo = regexp.MustCompile(`(?i)^<https://[^<>;\s]+>\s*;\s*purpose=(icon|info|card|jcard)$`)
	reserved   = regexp.MustCompile(`(?i)answer|intercom|paging|^x-conclave`)
)

// Passable returns the headers of an inbound call that its callees may get. trusted is set if the call comes from a trusted network,
// whose signatures are passed on too. Names must be in canonical form.
func Passable(all []store.Header, trusted bool) (passed []store.Header) {
	signatures, others := maxSignatures, maxOthers
	for _, h := range all {
		room := &others
		switch {
		case !utf8.ValidString(h.Value) || strings.ContainsFunc(h.Value, unicode.IsControl):
			continue
		case h.Name == signature && trusted:
			room = &signatures
		case h.Name == "Alert-Info" && ringTone.MatchString(h.Value) && !reserved.MatchString(h.Value):
		case h.Name == "Call-Info" && trusted && callerInfo.MatchString(h.Value):
		case strings.HasPrefix(h.Name, "X-") && !reserved.MatchString(h.Name):
		default:
			continue
		}
		if size := len(h.Name) + len(h.Value); size <= *room {
			*room -= size
			passed = append(passed, store.Header{Name: h.Name, Value: strings.Clone(h.Value)})
		}
	}
	if i := slices.IndexFunc(all, isDate); i >= 0 && slices.ContainsFunc(passed, isSignature) {
		passed = append(passed, store.Header{Name: date, Value: strings.Clone(all[i].Value)})
	}
	return passed
}

var verstat = regexp.MustCompile(`(?i);verstat=((?:No-TN-Validation|TN-Validation-(?:Passed|Failed))(?:-[ABC])?)[;@>]`)

// Verstat returns the STIR/SHAKEN verdict (3GPP TS 24.229) in the first of the values of P-Asserted-Identity and From that has one.
func Verstat(values []string) string {
	for _, v := range values {
		// The display name comes from the caller, and must not be read as a verdict.
		if found := verstat.FindStringSubmatch(v[max(0, strings.LastIndexByte(v, '<')):] + ">"); found != nil {
			return strings.Clone(found[1])
		}
	}
	return ""
}
