package personal

import (
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const (
	keypad = "0123456789*#"
	// maxCodeKeys follow the first key of a feature code.
	maxCodeKeys = 4
	// maxNestedCodes bounds a text such as *72*67*99ann.
	maxNestedCodes = 4
)

// Codes are an office's own feature codes, as in store.Office. The zero value has the defaults.
type Codes map[store.Feature]string

// Dialling has the feature codes in a subject's reach. Only they tell whether *991584 is the mailbox of 1584 or of 584.
// Its JSON is the stored format.
type Dialling struct {
	// Current has the codes of each office at the time of the request.
	Current []Codes `json:"current,omitempty"`
	// Former codes, and then the defaults, explain the texts in older records that no current code explains.
	Former []Codes `json:"former,omitempty"`
	// anyCode accepts every split of a text. It is for searches that must miss nothing, and that erase nothing.
	anyCode bool
}

// withoutParty are the features whose argument is a slot, a speed dial or a group.
var withoutParty = []store.Feature{store.FeaturePark, store.FeatureSpeedDial, store.FeatureAgentLogin, store.FeatureAgentLogout,
	store.FeatureNight}

func isCoded(text string) bool { return strings.IndexAny(text, "*#") == 0 }

// parties returns a text, and the names or numbers that follow the feature codes at its beginning.
func (d Dialling) parties(text string) []string {
	all, coded := []string{text}, []string{strings.TrimPrefix(text, "+")}
	for range maxNestedCodes {
		var arguments []string
		for _, dialled := range coded {
			if isCoded(dialled) {
				arguments = append(arguments, d.arguments(dialled)...)
			}
		}
		slices.Sort(arguments)
		coded = slices.Compact(arguments)
		all = append(all, coded...)
	}
	return all
}

func (d Dialling) arguments(dialled string) []string {
	if d.anyCode || fault.Planted(fault.CodeGuessed) {
		return splits(dialled)
	}
	for _, offices := range [][]Codes{d.Current, d.Former, {nil}} {
		if arguments, known := parse(offices, dialled); known {
			return arguments
		}
	}
	// The code is a network's, or was misdialled. A few digits after it could be anybody's, but a whole number or a word is clear.
	return slices.DeleteFunc(splits(dialled), func(rest string) bool { return len(rest) < minDigits && strings.Trim(rest, keypad) == "" })
}

// parse reads a text as the dial plan of each office does.
func parse(offices []Codes, dialled string) (arguments []string, known bool) {
	for _, codes := range offices {
		call, found := store.Office{Codes: codes}.Match(dialled)
		known = known || found
		if call.Argument != "" && !slices.Contains(withoutParty, call.Feature) {
			arguments = append(arguments, call.Argument)
		}
	}
	return arguments, known
}

// splits returns the rest of a text after each of its beginnings that could be a code.
func splits(dialled string) (rests []string) {
	for i := 0; i <= maxCodeKeys && i+1 < len(dialled) && strings.IndexByte(keypad, dialled[i]) >= 0; i++ {
		rests = append(rests, dialled[i+1:])
	}
	return rests
}
