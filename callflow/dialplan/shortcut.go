package dialplan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// explainedUnknown is an ErrUnknown with a text of its own.
type explainedUnknown string

func (e explainedUnknown) Error() string { return string(e) }
func (explainedUnknown) Unwrap() []error { return []error{ErrUnknown, store.ErrInvalid} }

// shortcut resolves a speed dial or a redial as if the user had dialled its destination.
func (p plan) shortcut(name string, call store.FeatureCall) (Target, error) {
	if p.inShortcut || p.Actor.User == nil {
		return Target{}, unknown(name)
	}
	var label, to string
	if call.Feature == store.FeatureRedial {
		label, to = "the last destination", p.Office.LastDialled(*p.Actor.User)
	} else {
		label, to = fmt.Sprintf("speed dial %.8s", call.Argument), p.Office.SpeedDial(*p.Actor.User, call.Argument)
		to = cmp.Or(to, p.Office.Settings().SpeedDials[call.Argument])
	}
	if to == "" {
		return Target{}, explainedUnknown(label + " is not set")
	}
	p.inShortcut = true
	t, err := p.dialled(to, p.facts.Country().Read(to))
	t.Shortcut = label + " is " + to
	if err != nil {
		return Target{}, fmt.Errorf("%s: %w", t.Shortcut, err)
	}
	return t, nil
}

// Dialable returns a text by which a user reaches the target again, at a node of any country. An extension stays one.
func (t Target) Dialable(dialled string) string {
	return t.Prefix.Code + t.withoutPrefix(strings.TrimPrefix(dialled, t.Prefix.Code))
}

func (t Target) withoutPrefix(dialled string) string {
	switch {
	case t.Kind == Carrier:
		return t.CallerID()
	case t.Kind == OwnRoom:
		return string(t.Room.ID)
	case (t.Kind == SIPUser || t.Kind == Group) && isDigits(dialled) && t.Shortcut == "":
		return dialled
	}
	return t.Label()
}

// IsFeature reports whether the target is the application behind a feature code.
func (t Target) IsFeature() bool { return t.Handler.Feature.Feature != "" }
