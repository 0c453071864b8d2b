package dialplan

import (
	"strings"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Office answers the dial plan's queries about the phone system of the requester's customer.
type Office interface {
	Settings() store.Office
	Extension(digits string) (user store.SIPUser, found bool)
	// Group takes an id, a name or an extension.
	Group(key string) (group store.Group, found bool)
	// SpeedDial returns the destination in the user's own list, and LastDialled that of its last call. Both may be empty.
	SpeedDial(user store.SIPUser, digits string) string
	LastDialled(user store.SIPUser) string
}

// Feature is a feature of the customer, whatever its code is.
func Feature(f store.Feature, argument string) Destination {
	return Destination{form: feature, text: argument, feature: f}
}

// groupApplications answer the calls of some kinds of groups.
var groupApplications = map[store.GroupKind]store.Application{
	store.GroupQueue: store.ApplicationQueue, store.GroupMenu: store.ApplicationMenu,
}

// member resolves an extension, or the name of a group.
func (p plan) member(name string) (t Target, found bool) {
	extension := isDigits(name) && len(name) <= maxExtension
	if p.Office == nil || !extension && strings.Trim(name, "0123456789+*#-.() ") == "" {
		return t, false
	}
	if extension {
		if u, found := p.Office.Extension(name); found {
			return Target{Kind: SIPUser, Name: u.Username, User: u}, true
		}
	}
	g, found := p.Office.Group(name)
	t = Target{Kind: Group, Name: g.Name, Group: g}
	if app, answers := groupApplications[g.Kind]; answers {
		t.Handler = Handler{
			Number: string(g.Kind), Application: app, CustomerID: g.CustomerID, Feature: store.FeatureCall{Argument: string(g.ID)},
			Forwarding: store.Forwarding{AccountID: g.AccountID},
		}
	}
	return t, found
}

// code returns the feature that a text selects, and whether the customer has chosen its code.
func (p plan) code(text string) (call store.FeatureCall, custom, found bool) {
	possible := strings.HasPrefix(text, "*") || strings.HasPrefix(text, "#") || isDigits(text) && len(text) <= maxExtension
	if p.Office == nil || !possible {
		return call, false, false
	}
	settings := p.Office.Settings()
	call, found = settings.Match(text)
	_, custom = settings.Code(call.Feature)
	return call, custom, found
}

// inContext gives the destination after a feature's code the phone-context of the whole dial string, and drops a # that ends it.
func inContext(call store.FeatureCall, dialled telephone.Number) store.FeatureCall {
	if c, _ := call.Feature.Describe(); call.Feature != store.FeatureHideNumber && c.Application != store.ApplicationForwarding {
		return call
	}
	digits := strings.TrimSuffix(call.Argument, "#")
	if local := dialled.InContext(digits); local != digits {
		call.Argument = local
	}
	return call
}

// feature resolves a feature that was dialled as name.
func (p plan) feature(name string, call store.FeatureCall) (Target, error) {
	c, known := call.Feature.Describe()
	if !known || p.Office == nil || p.Origin != FromPhone && !c.Transferable {
		return Target{}, unknown(name)
	}
	if isPrefix(call.Feature) {
		return p.prefixed(name, call)
	}
	if c.Application == "" {
		return p.shortcut(name, call)
	}
	number := Handler{
		Number: name, Application: c.Application, CustomerID: p.Customer, Feature: call, Forwarding: store.Forwarding{AccountID: p.Account()},
	}
	return Target{Kind: Service, Name: name, Handler: number}, nil
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
