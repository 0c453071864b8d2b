package sipusers

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/office"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// UserToPut returns the user that a name and a realm, which may be empty, mean beside an account. With store.ErrNotFound it returns the
// Username and Realm of a new one. New users are in their customer's SIP domain, if it has one.
func UserToPut(ctx context.Context, d *drafts.Draft, a store.Account, name, realm string) (store.SIPUser, error) {
	c, err := d.Customer(ctx, store.Scope{}, a.CustomerID)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // until the draft has read it, go on to ask for the other rows
		return store.SIPUser{}, err
	}
	if realm != "" && realm != d.Realm && (c.Domain == "" || store.FoldDomain(realm) != c.Domain) {
		u, err := d.SIPUser(ctx, realm, name) // earlier releases took any realm
		if errors.Is(err, store.ErrNotFound) {
			err = problem.New(http.StatusUnprocessableEntity,
				"realm %q: no phone could register in it; leave it out, or make it the SIP domain of the customer %q first", realm, c.Name)
		}
		return u, err
	}
	qualified := store.QualifiedName(name, c.Domain)
	if domain := store.DomainOf(qualified); domain != c.Domain {
		return store.SIPUser{}, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"username %q: %s is not the SIP domain of the customer %q; leave it out, or give it to the customer first", name, domain, c.Name),
			"username", "foreign-domain", "domain", domain)
	}
	u, err := d.SIPUser(ctx, d.Realm, qualified)
	if !errors.Is(err, store.ErrNotFound) {
		return u, err
	}
	if older, err := d.SIPUser(ctx, d.Realm, name); err == nil {
		if _, err := d.Account(ctx, store.Scope{CustomerID: c.ID}, older.AccountID); err == nil {
			return older, nil
		}
	}
	return store.SIPUser{Username: qualified, Realm: d.Realm}, cmp.Or(checkNewName(ctx, d, qualified), err)
}

// checkNewName refuses a name in a domain that would hide an emergency number, or have the address of a user in a foreign realm.
func checkNewName(ctx context.Context, d *drafts.Draft, username string) error {
	name, domain := store.LocalName(username), store.DomainOf(username)
	if domain == "" {
		return nil
	}
	if strings.EqualFold(name, store.Anonymous) || isExtension(name) && office.CheckNotEmergency(d.Country, name) != nil {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"username %q: it is an emergency number, or reserved; choose another", name), "username", "taken")
	}
	if _, err := d.SIPUser(ctx, domain, name); err == nil {
		return problem.New(http.StatusConflict, "an earlier release has stored %s with the realm %s, in which it cannot register; "+
			"remove it first: conclave users remove %s", name, domain, username)
	}
	return nil
}

func isExtension(name string) bool {
	return name != "" && len(name) <= store.MaxExtension && strings.Trim(name, "0123456789") == ""
}

// setUsername renames a user, whose account is set. That also moves it into its customer's domain.
func setUsername(ctx context.Context, d *drafts.Draft, u *store.SIPUser, name *string) error {
	if name == nil || *name == u.Username {
		return nil
	}
	domain, err := domainOfAccount(ctx, d, u.AccountID)
	if err != nil {
		return err
	}
	u.Username = store.QualifiedName(*name, domain)
	if u.Domain() != "" && u.Realm != d.Realm {
		return problem.New(http.StatusUnprocessableEntity, "a user of the realm %q cannot register; remove it, and add it again", u.Realm)
	}
	return checkNewName(ctx, d, u.Username)
}

func domainOfAccount(ctx context.Context, d *drafts.Draft, id store.AccountID) (string, error) {
	a, err := d.Account(ctx, store.Scope{}, id)
	if err != nil {
		return "", err
	}
	c, err := d.Customer(ctx, store.Scope{}, a.CustomerID)
	return c.Domain, err
}

// ChosenUsername checks the name that a customer has chosen. In a SIP domain it needs no suffix, and may be an extension. A longer number
// would pass for a caller ID.
func ChosenUsername(c store.Customer, name string) (string, error) {
	if c.Domain == "" {
		return customerUsername(c.ID, name)
	}
	if local := store.LocalName(name); !isExtension(local) && !customerUsernames.MatchString(local) {
		return "", refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"username %q: write up to %d digits, or a letter and then up to 39 letters, "+
				"digits, dots, hyphens and underscores", problem.Excerpt(name), store.MaxExtension), "username", "username")
	}
	return name, nil
}

// PhoneSettings returns what is typed into a user's phone.
func PhoneSettings(server string, u store.SIPUser, password string) v1.PhoneSettings {
	return v1.PhoneSettings{Server: server, Username: u.LocalName(), Domain: u.Domain(), Realm: u.DigestRealm(), Password: password}
}
