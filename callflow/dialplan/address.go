package dialplan

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/store"
)

// maxExtension is how many digits a name may have without counting as a telephone number.
const maxExtension = store.MaxExtension

// Address is a parsed SIP URI.
type Address struct {
	URI, User string
	Host      string // that a request would go to
}

// Number returns the telephone number in the URI, or "" if it names a user or an extension. Gateways dial the user part whatever the
// host is.
func (a Address) Number() string {
	name := a.name()
	digits := strings.Map(func(r rune) rune {
		if strings.ContainsRune("-.() *#", r) {
			return -1
		}
		return r
	}, name)
	leading := len(digits) - len(strings.TrimLeft(digits, "0123456789")) // pauses and further digits may follow
	marked := slices.Contains(strings.Split(strings.ToLower(a.URI), ";")[1:], "user=phone")
	if marked || leading > maxExtension || strings.HasPrefix(digits, "+") {
		return name
	}
	return ""
}

// name returns the user part without its parameters and escapes.
func (a Address) name() string {
	name, _, _ := strings.Cut(a.User, ";")
	if plain, err := url.PathUnescape(name); err == nil {
		return plain
	}
	return name
}

// trust returns an error unless the URI may be called. Carriers trust our nodes, so only the operator decides which hosts those are.
func (a Address) trust(trusted []string) error {
	if strings.ContainsFunc(a.URI, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`<>"?`, r) }) {
		return invalidURI(a.URI, errors.New("it has a space, a non-ASCII or control character, or one of <>\"?"))
	}
	if routing.Redirected("", trusted).Follow(a.URI, a.Host) != nil {
		return invalidURI(a.URI, ErrUntrusted)
	}
	return nil
}

func invalidURI(uri string, err error) error {
	return fmt.Errorf("%w SIP URI %.64q: %w", store.ErrInvalid, uri, err)
}
