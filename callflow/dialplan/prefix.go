package dialplan

import "github.com/conclave-voice/conclave/store"

// Prefix is what a phone asks for by a code before the destination.
type Prefix struct {
	Code string // as dialled
	// Hides withholds the caller's identity. Intercom asks a colleague's phones to answer by themselves.
	Hides, Intercom bool
}

func (p Prefix) describe() string {
	switch {
	case p.Hides:
		return ", with the caller's number hidden"
	case p.Intercom:
		return ", and are asked to answer by themselves"
	}
	return ""
}

func isPrefix(f store.Feature) bool {
	return f == store.FeatureHideNumber || f == store.FeatureIntercom
}

// prefixed resolves the destination after such a code as if the user had dialled it alone.
func (p plan) prefixed(name string, call store.FeatureCall) (Target, error) {
	next, _, _ := p.code(call.Argument)
	if isPrefix(next.Feature) || p.Actor.User == nil || p.IMS != nil { // an IMS session keeps its own identity
		return Target{}, unknown(name)
	}
	t, err := p.dialled(call.Argument, p.facts.Country().Read(call.Argument))
	if err != nil || t.IsEmergency() {
		return t, err
	}
	code, _ := p.Office.Settings().Code(call.Feature)
	hides := call.Feature == store.FeatureHideNumber
	t.Prefix = Prefix{Code: code, Hides: hides || t.Prefix.Hides, Intercom: !hides} // a speed dial may have had a prefix too
	return t, nil
}
