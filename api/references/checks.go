package references

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func (f *finder) number(c store.CustomerID, number, contact string, languages []string) {
	o := object{"number", number, c}
	if to, err := signaling.ReadContact(contact); err == nil && strings.EqualFold(to.Host, f.cluster.realm) {
		escaped, _, _ := strings.Cut(to.User, ";")
		if name, _ := url.PathUnescape(escaped); name != store.NoDestination && !f.hasMember(c, name) {
			f.missingMember(o, "forwarding", name)
		}
	}
	if digits := (store.Forwarding{Contact: contact}).Number(); digits != "" && !f.isOutside(digits) {
		f.destinations(o, "", map[string]string{"forwarding": digits})
	}
	slices.Sort(languages)
	for _, tag := range slices.Compact(languages) {
		f.language(o, tag)
	}
}

func (f *finder) room(c store.CustomerID, name, site, language string) {
	o := object{"room", name, c}
	f.site(o, site)
	f.language(o, language)
}

func (f *finder) application(c store.CustomerID, name, site string, carriers []string) {
	o := object{"application", name, c}
	f.site(o, site)
	for _, carrier := range carriers {
		if !slices.ContainsFunc(f.allCarriers(), func(c store.Carrier) bool { return strings.EqualFold(c.Name, carrier) }) {
			f.warn(o, "there is no carrier %q%s; add it, or correct the name", carrier, lookup.Hint(f.ctx, f.db, store.NamedCarrier, carrier))
		}
	}
}

func (f *finder) carrier(name string, codecs []string) {
	for _, codec := range codecs {
		if !containsFold(f.cluster.codecs, codec) {
			f.warn(object{"carrier", name, ""}, "there is no codec %q%s, so it is not offered; conclave codecs lists the names",
				codec, nearest.Hint(codec, f.cluster.codecs))
		}
	}
}

func (f *finder) office(c store.CustomerID, name string, speedDials map[string]string) {
	f.destinations(object{"office", name, c}, "speed dial ", speedDials)
}

var forwardConditions = []dialplan.ForwardCondition{
	dialplan.ForwardAlways, dialplan.ForwardBusy, dialplan.ForwardNoAnswer, dialplan.ForwardUnregistered,
}

// user needs the scope's numbers.
func (f *finder) user(u store.OwnedUser) {
	o := object{"SIP user", u.Username, u.CustomerID}
	if n := f.numbers[u.Number]; u.Number != "" && n.CustomerID != u.CustomerID && (n.CustomerID != "" || n.RoomID == "") {
		f.warn(o, "its caller ID %s is not a number of the customer, so it is not presented; add that number, or set another", u.Number)
	}
	forwarding, rules := usersettings.NewForwarding(f.cluster.state), map[string]string{}
	for _, when := range forwardConditions {
		rules[string(when)] = forwarding.Destination(u.CustomerID, u.SIPUser, when)
	}
	f.destinations(o, "forwarding ", rules)
	f.destinations(o, "speed dial ", usersettings.NewSpeedDials(f.cluster.state).All(u.CustomerID, u.SIPUser))
}

// destinations checks what a phone would dial. The label and a key together name a setting.
func (f *finder) destinations(o object, label string, all map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(all)) {
		to := all[key]
		if to == "" || f.isOutside(to) || f.hasMember(o.customer, to) {
			continue
		}
		switch code, isCode := f.settings(o.customer).Match(to); {
		case isCode && code.Feature == store.FeatureLeaveMessage && !f.hasMember(o.customer, code.Argument):
			f.missingMember(o, label+key, code.Argument)
		case !isCode && !f.leadsElsewhere(o.customer, to):
			f.missingMember(o, label+key, to)
		}
	}
}

// isOutside reports whether a destination is a SIP URI or a whole telephone number, whose existence nobody here knows.
func (f *finder) isOutside(to string) bool {
	n := f.cluster.country.Read(to)
	return strings.Contains(to, ":") || n.Known() && len(n.String()) > store.MaxExtension && !strings.ContainsAny(to, "*#")
}

// leadsElsewhere reports whether a destination is a service code, a room, or a short number that can be called.
func (f *finder) leadsElsewhere(c store.CustomerID, to string) bool {
	switch {
	case strings.ContainsAny(to, "*#"), f.cluster.country.Emergency(to):
		return true
	case uuid.Validate(to) == nil:
		return f.exists(f.db.Room(f.ctx, store.Scope{CustomerID: c}, store.RoomID(to)))
	case !f.cluster.country.Read(to).Known():
		return false
	}
	if f.short == nil {
		routes, err := f.db.ListRoutes(f.ctx)
		f.short, f.err = map[string]bool{}, cmp.Or(f.err, err)
		for _, r := range routes {
			f.short[r.Prefix] = f.short[r.Prefix] || r.Kind != store.RouteOrdinary
		}
	}
	return f.short[to] || f.numbers[to].ID != "" || f.numbers == nil && f.exists(f.db.AccessNumberByNumber(f.ctx, to))
}

func (f *finder) missingMember(o object, setting, name string) {
	f.warn(o, "%s: the customer has no user or group %q%s; add it, or change the destination", setting, name, f.memberHint(o.customer, name))
}

func (f *finder) site(o object, site string) {
	if f.sites == nil {
		for _, s := range f.cluster.sites() {
			f.sites = append(f.sites, s.Site)
		}
	}
	if site != "" && !slices.Contains(f.sites, site) {
		f.warn(o, "the cluster has no site %q%s; set another home site, unless that one is yet to join", site, nearest.Hint(site, f.sites))
	}
}

func (f *finder) language(o object, tag string) {
	base, _, _ := strings.Cut(strings.ToLower(tag), "-")
	spoken := func(c store.CustomerID) bool {
		return containsFold(f.languagesOf(c), tag) || containsFold(f.languagesOf(c), base)
	}
	if base != "" && base != prompt.DefaultLanguage && !spoken("") && !spoken(o.customer) {
		f.warn(o, "there are no prompts in the language %q%s, so callers hear English; see conclave prompts build",
			tag, nearest.Hint(tag, f.languagesOf("")))
	}
}

func containsFold(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}
