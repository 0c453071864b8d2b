package dialplan

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Refusals. ErrUnknown, ErrUntrusted and ErrNumberAtCarrier come together with store.ErrInvalid, as does a malformed destination.
var (
	ErrUnknown = refusal.Mark(errors.New("the customer has no such user, and it is no number that can be called"),
		"", "destination-unknown")
	ErrEmergency = refusal.Mark(errors.New("emergency numbers cannot be called from here; dial them directly from a phone"),
		"", "emergency-number")
	ErrNoRoute         = refusal.Mark(errors.New("no carrier takes calls to this number; the operator must add a route"), "", "no-route")
	ErrUntrusted       = errors.New("its host is not one of the trusted hosts, which an operator sets")
	ErrNumberAtCarrier = errors.New("it is a telephone number at a carrier; use a target of type phone")
)

// Facts answers the dial plan's queries about the catalogue. Only the data that the destination needs is queried.
type Facts interface {
	Country() telephone.Country
	Realm() string
	// Domain returns a customer's SIP domain, or "".
	Domain(store.CustomerID) string
	// AccessNumber returns store.ErrNotFound for a number that is not ours.
	AccessNumber(telephone.Number) (store.AccessNumber, error)
	Service(code string) (app store.Application, found bool)
	Room(id string) (room store.Room, found bool)
	Owner(store.Room) (rights.Owner, error)
	// User returns an empty customer if there is no such user.
	User(name string) (store.SIPUser, store.CustomerID)
	PhonesApplication(store.AccountID) (app store.ApplicationID, found bool)
	Routes(number string) ([]routing.Route, error)
	Parse(uri string) (Address, error)
	// AtCarrier reports whether an address leads to a carrier.
	AtCarrier(Address) (bool, error)
}

// Resolve returns the target of a call, with its grant. The errors are refusals, also those of package rights, or those of the facts.
func Resolve(r Request, f Facts) (Target, error) {
	p := plan{Request: r, facts: f}
	t, err := p.resolve()
	if err == nil && r.IMS != nil {
		t = p.throughIMS(t)
	}
	if errors.Is(err, ErrNoRoute) { // an actor who may not call the number learns nothing of the routes
		_, refusal := p.authorize(Target{Kind: Carrier})
		err = cmp.Or(refusal, err)
	}
	if err != nil {
		return t, err
	}
	return p.authorize(t)
}

func (p plan) resolve() (Target, error) {
	r, f := p.Request, p.facts
	switch to := r.To; {
	case to.form == typed:
		return p.typed(to.text)
	case to.form == user:
		return p.qualifiedUser(to.text)
	case to.form == uri:
		return p.uri(to.text)
	case to.form == emergency:
		return p.emergency(to.text, to.region)
	case to.form == admitted:
		return p.admitted(to.room, to.text)
	case to.form == feature:
		return p.feature(strings.TrimSpace(string(to.feature)+" "+to.text), store.FeatureCall{Feature: to.feature, Argument: to.text})
	case to.called != nil:
		return p.dialled(to.text, *to.called)
	case !to.hasScheme():
		return p.dialled(to.text, f.Country().Read(to.text))
	}
	a, err := f.Parse(r.To.text)
	if err != nil {
		return Target{}, invalidURI(r.To.text, err)
	}
	if !p.isOurs(a) && a.trust(r.Trusted) == nil {
		if t, err := p.host(a); !errors.Is(err, ErrNumberAtCarrier) {
			return t, err
		}
	}
	return p.dialled(a.name(), f.Country().Read(a.User))
}

type plan struct {
	Request
	facts      Facts
	inShortcut bool // a speed dial cannot lead to another
}

// isOurs reports whether an address names a user or a group. A number's forwarding to the customer's domain is older than the domain,
// and leads to the phone system that has had this name.
func (p plan) isOurs(a Address) bool {
	return strings.EqualFold(a.Host, p.facts.Realm()) ||
		p.Origin != FromForwarding && a.Host != "" && strings.EqualFold(a.Host, p.facts.Domain(p.Customer))
}

// named returns the user with a name in a customer's domain, or else without a domain. That may be another customer's.
func (p plan) named(c store.CustomerID, name string) (store.SIPUser, store.CustomerID) {
	if domain := p.facts.Domain(c); domain != "" {
		if u, customer := p.facts.User(store.QualifiedName(name, domain)); customer != "" {
			return u, customer
		}
	}
	return p.facts.User(name)
}

// typed resolves a number that may have spaces, letters or a national prefix.
func (p plan) typed(text string) (Target, error) {
	country := p.facts.Country()
	read := country.Read(text)
	if !read.Known() || isExtension(read) || p.Origin == FromReferral {
		if t, err := p.user(bareExtension(text, read)); err == nil {
			return t, nil
		}
	}
	if country.Emergency(text) {
		return Target{}, p.barred(text)
	}
	if t, err := p.ownNumber(read); !errors.Is(err, store.ErrNotFound) {
		return t, err
	}
	return p.outside(text, read)
}

// dialled resolves the user part of a URI that a phone or a network has sent.
func (p plan) dialled(name string, number telephone.Number) (Target, error) {
	if t, found := p.ownEmergency(number); found {
		return t, nil
	}
	if t, err := p.ownNumber(number); !errors.Is(err, store.ErrNotFound) {
		return t, err
	}
	name = bareExtension(name, number)
	if p.Origin == FromPhone || p.Origin == FromNetwork {
		if app, found := p.facts.Service(name); found {
			return Target{Kind: Service, Name: name, Handler: Handler{Number: name, Application: app}}, nil
		}
	}
	if p.Origin == FromNetwork {
		return Target{}, unknown(name)
	}
	if t, err := p.roomByID(name); err != nil || t.Kind != "" {
		return t, err
	}
	if t, err := p.user(name); err == nil {
		return t, nil
	}
	call, custom, isCode := p.code(name)
	var unrouted error // the account's application may have an emergency line of its own
	if !isCode {
		t, err := p.anyEmergency(name, number)
		if t.IsEmergency() {
			return t, nil
		}
		unrouted = err
	}
	if p.Origin == FromPhone && !(isCode && custom) {
		if app, found := p.facts.PhonesApplication(p.Account()); found {
			anything := Handler{Number: name, Application: store.ApplicationProgram, ApplicationID: app, CustomerID: p.Customer}
			return Target{Kind: Service, Name: name, Handler: anything}, nil
		}
	}
	if unrouted != nil {
		return Target{}, unrouted
	}
	if !isCode {
		if t, err := p.publicShort(number); err != nil || t.Kind != "" {
			return t, err
		}
		if t, err := p.visitorsEmergency(number); err != nil || t.Kind != "" {
			return t, err
		}
	}
	switch {
	case p.facts.Country().Emergency(name):
		return Target{}, p.barred(name)
	case isCode:
		if call = inContext(call, number); p.checkDomain(p.facts.Country().Read(call.Argument)) != nil {
			return Target{}, unknown(name)
		}
		return p.feature(name, call)
	case !number.Known() || number.Misfit() || isExtension(number) || strings.ContainsAny(number.Key(), "*#"), p.checkDomain(number) != nil:
		return Target{}, unknown(name)
	}
	if !strings.HasPrefix(number.String(), "+") { // nothing says that it is a telephone number, unless it is a whole one
		if _, err := p.facts.Country().Typed("+" + number.Key()); err != nil {
			return Target{}, unknown(name)
		}
	}
	t, err := p.outside(number.String(), number)
	if t.Kind == Carrier && len(t.Name) <= maxExtension { // the second leg would take these digits for an extension
		return Target{}, unknown(name)
	}
	return t, err
}

// roomByID resolves a room's id. It returns neither a target nor an error if the room does not exist for the actor.
func (p plan) roomByID(id string) (Target, error) {
	room, found := p.facts.Room(id)
	if !found {
		return Target{}, nil
	}
	owner, err := p.facts.Owner(room)
	if err != nil {
		return Target{}, fmt.Errorf("call room %s: %w", room.ID, err)
	}
	t := RoomTarget(room)
	t.owner = owner
	if _, err := p.authorize(t); errors.Is(err, rights.ErrOthersRoom) {
		return Target{}, nil
	}
	return t, nil
}

// admitted resolves a room. A call by an access number is priced like any call to that number.
func (p plan) admitted(id store.RoomID, number string) (Target, error) {
	room, found := p.facts.Room(string(id))
	if !found {
		return Target{}, unknown(string(id))
	}
	if number == "" {
		return RoomTarget(room), nil
	}
	t, err := p.ownNumber(p.facts.Country().Read(number))
	t.Handler.RoomID, t.Room = room.ID, room
	return t, err
}

// RoomTarget returns the target of a caller who has addressed a room itself.
func RoomTarget(room store.Room) Target {
	straight := Handler{
		Application: store.ApplicationConference, CodeSpace: room.CodeSpace, RoomID: room.ID, Language: room.Language,
	}
	return Target{Kind: OwnRoom, Name: "room " + room.Name, Handler: straight, Room: room}
}

// uri resolves a URI that names its host on purpose.
func (p plan) uri(text string) (Target, error) {
	a, err := p.facts.Parse(text)
	if err != nil {
		return Target{}, invalidURI(text, err)
	}
	if p.isOurs(a) { // the realm is no host, whatever a name server says of it
		return p.user(a.name())
	}
	if p.Origin == FromForwarding {
		return Target{Kind: SIPHost, Name: text, URI: text}, nil
	}
	if strings.ContainsAny(text, "<>") { // the parser would stop there
		a.URI = text
	}
	if err := a.trust(p.Trusted); err != nil {
		return Target{}, err
	}
	if number := a.Number(); number != "" && p.Origin == FromReferral { // the peer may dial it, whatever the host is
		p.Customer = ""
		t, err := p.typed(number)
		t.URI = a.URI
		return t, err
	}
	return p.host(a)
}

// host refuses a telephone number at a carrier, which would charge us for a call that no account pays for.
func (p plan) host(a Address) (Target, error) {
	if a.Number() != "" {
		if atCarrier, err := p.facts.AtCarrier(a); err != nil {
			return Target{}, err
		} else if atCarrier {
			return Target{}, invalidURI(a.URI, ErrNumberAtCarrier)
		}
	}
	return Target{Kind: SIPHost, Name: a.URI, URI: a.URI}, nil
}

// user resolves a user name, an extension or a group.
func (p plan) user(name string) (Target, error) {
	if u, customer := p.named(p.Customer, name); customer != "" && customer == p.Customer {
		return Target{Kind: SIPUser, Name: u.Username, User: u}, nil
	}
	if t, found := p.member(name); found {
		return t, nil
	}
	return Target{}, fmt.Errorf("%w SIP user %.64q: %w", store.ErrInvalid, name, ErrUnknown)
}

// qualifiedUser ignores a domain after the name. Phones register with any, and only the customer's own users are found.
func (p plan) qualifiedUser(name string) (Target, error) {
	t, err := p.user(name)
	if at := strings.LastIndex(name, "@"); err != nil && at > 0 {
		return p.user(name[:at])
	}
	return t, err
}

func (p plan) ownNumber(n telephone.Number) (Target, error) {
	own, err := p.facts.AccessNumber(n)
	if err != nil {
		return Target{}, err
	}
	connects := own.Application == store.ApplicationForward || own.Application == store.ApplicationProgram
	foreign := connects && own.CustomerID != "" && p.Customer != "" && own.CustomerID != p.Customer && !fault.Planted(fault.OneLeg)
	return Target{Kind: OwnNumber, Name: own.Number, Handler: HandlerOf(own), Foreign: foreign}, nil
}

// outside resolves a number that is not ours as it was read.
func (p plan) outside(text string, read telephone.Number) (Target, error) {
	country := p.facts.Country()
	number, err := country.Typed(text)
	if err != nil {
		return Target{}, fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	if err := p.checkDomain(read); err != nil {
		return Target{}, err
	}
	// A carrier takes the digits as an international number. Letters, a stray zero or a missing plus sign may have hidden one of ours.
	if sent := country.Read("+" + number); sent.String() != read.String() {
		if t, err := p.ownNumber(sent); !errors.Is(err, store.ErrNotFound) {
			return t, err
		}
	}
	if p.IMS != nil {
		return Target{Kind: Carrier, Name: number}, nil
	}
	routes, err := p.facts.Routes(number)
	switch {
	case err != nil:
		return Target{}, fmt.Errorf("call %s: %w", number, err)
	case len(routes) == 0:
		return Target{}, ErrNoRoute
	}
	return Target{Kind: Carrier, Name: number, Routes: routes}, nil
}

func isExtension(n telephone.Number) bool {
	return n.Known() && len(n.String()) <= maxExtension && n.String() == n.Key()
}

// bareExtension returns an extension or a feature code without the scheme of a tel URI, and without parameters such as phone-context.
// Other text stays as it is.
func bareExtension(text string, read telephone.Number) string {
	if (isExtension(read) || strings.ContainsAny(read.Dialled(), "*#")) && strings.ContainsAny(text, ":;") {
		return read.Dialled()
	}
	return text
}

func unknown(name string) error {
	return fmt.Errorf("%w destination %.64q: %w", store.ErrInvalid, name, ErrUnknown)
}
