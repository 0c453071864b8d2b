package provisioning

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// Settings are the data of a template. Operators' templates use these names, so they must stay.
type Settings struct {
	User, Domain    string // of the address of record
	Address         string // with the display name, as in a From header
	Name, Label     string // the display name; the extension, or else User
	Login, Password string
	Realm           string
	Server          Server  // the outbound proxy
	Backup          *Server // may be nil
	VoiceMail       string  // the code that calls the mailbox; empty if it is turned off
	Pickup          string  // likewise, the code before a colleague's extension
	Zone            *Zone   // may be nil
	// Keys always has store.MaxLampKeys elements, because a phone keeps a key that its file leaves out.
	Keys []Key
	// URL is the device's, without a file name. Its phone book is there.
	URL string
	// PhoneBook is set for a vendor whose phones take it from their settings.
	PhoneBook []Entry
}

// Key is a lamp key. An unused one has no Target.
type Key struct {
	Target, Label string
	Pickup        string // as in Settings, if the target is an extension
}

// HostAndPath returns URL without its scheme.
func (s Settings) HostAndPath() string { return strings.TrimPrefix(s.URL, "https://") }

// Servers returns Server and Backup.
func (s Settings) Servers() []Server {
	if s.Backup == nil {
		return []Server{s.Server}
	}
	return []Server{s.Server, *s.Backup}
}

// escaped returns the settings with all texts escaped that do not come from the operator.
func (s Settings) escaped(escape func(string) string) Settings {
	texts := []*string{&s.User, &s.Domain, &s.Address, &s.Name, &s.Label, &s.Login, &s.Password, &s.Realm, &s.VoiceMail, &s.Pickup}
	s.URL, s.PhoneBook = escape(s.URL), escapeEntries(s.PhoneBook, escape)
	s.Keys = slices.Clone(s.Keys)
	for i := range s.Keys {
		texts = append(texts, &s.Keys[i].Target, &s.Keys[i].Label, &s.Keys[i].Pickup)
	}
	for _, text := range texts {
		*text = escape(*text)
	}
	return s
}

// quotedPairs escapes a quoted string (RFC 3261 section 25.1).
var quotedPairs = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func (c Config) settingsOf(ctx context.Context, l login) (Settings, error) {
	u := l.user
	account, err := c.Directory.Account(ctx, store.Scope{}, u.AccountID)
	if err != nil {
		return Settings{}, err
	}
	office, err := c.Directory.Office(ctx, account.CustomerID)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // a customer with the default settings has no row
		return Settings{}, err
	}
	s := Settings{
		User: u.LocalName(), Domain: cmp.Or(u.Domain(), c.Servers[0].Host), Server: c.Servers[0],
		Name: cmp.Or(u.Name, u.LocalName()), Label: cmp.Or(u.Extension, u.LocalName()),
		Login: u.DeviceLogin(l.device.Credential.Tag), Password: l.password, Realm: u.DigestRealm(),
	}
	s.Address = `"` + quotedPairs.Replace(s.Name) + `" <sip:` + s.User + "@" + s.Domain + ">"
	s.VoiceMail, _ = office.Code(store.FeatureVoiceMail)
	s.Pickup, _ = office.Code(store.FeaturePickup)
	if len(c.Servers) > 1 {
		s.Backup = &c.Servers[1]
	}
	if l.device.TimeZone != "" {
		zone, err := week.Zone(l.device.TimeZone)
		if err != nil {
			return Settings{}, err
		}
		s.Zone = new(zoneAt(c.Clock.Now().In(zone)))
	}
	s.Keys, err = c.keysOf(ctx, l, account.CustomerID, s.Pickup)
	return s, err
}

// keysOf gives a key without a label the present name of its colleague.
func (c Config) keysOf(ctx context.Context, l login, customer store.CustomerID, pickup string) ([]Key, error) {
	keys := make([]Key, store.MaxLampKeys)
	for i, k := range l.device.Keys {
		keys[i] = Key{Target: k.Target, Label: cmp.Or(k.Label, k.Target)}
		if strings.ContainsAny(k.Target, "*#") {
			continue
		}
		colleague, err := c.Directory.SIPUserByExtension(ctx, customer, k.Target)
		if domain := l.user.Domain(); errors.Is(err, store.ErrNotFound) && domain != "" {
			colleague, err = c.Directory.SIPUser(ctx, c.Realm, store.QualifiedName(k.Target, domain))
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		keys[i].Label, keys[i].Pickup = cmp.Or(k.Label, colleague.Name, k.Target), pickup
	}
	return keys, nil
}
