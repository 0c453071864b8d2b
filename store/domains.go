package store

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// A SIP user in its customer's domain is stored under its qualified name, such as 101@acme.example.com, and with the node's realm. So a
// Username identifies one user in the whole cluster. Phones and colleagues use the local name, 101. No other name has an @.

const (
	// MaxUsername is the limit of a qualified name in bytes.
	MaxUsername = 128
	// MaxDomain leaves room for a local name.
	MaxDomain = 100
)

// QualifiedName returns the Username of a user in a domain, which may be empty. A name that has a domain keeps it, in lower case.
func QualifiedName(name, domain string) string {
	if local, own, qualified := strings.Cut(name, "@"); qualified {
		name, domain = local, own
	}
	if name == "" || domain == "" {
		return name
	}
	return name + "@" + FoldDomain(domain)
}

// LocalName returns a Username without its domain.
func LocalName(username string) string {
	local, _, _ := strings.Cut(username, "@")
	return local
}

// DomainOf returns the domain of a Username, or "".
func DomainOf(username string) string {
	_, domain, _ := strings.Cut(username, "@")
	return domain
}

// LocalName is the name that the user's phones and colleagues use.
func (u SIPUser) LocalName() string { return LocalName(u.Username) }

// Domain is empty unless the user is in its customer's SIP domain.
func (u SIPUser) Domain() string { return DomainOf(u.Username) }

// DigestRealm is the realm in which the user is challenged. Its hashes are those of LocalName, DigestRealm and the password.
func (u SIPUser) DigestRealm() string { return cmp.Or(u.Domain(), u.Realm) }

// ShortNumber returns the digits that colleagues dial, or "": the extension, or else a name such as 101 in a domain.
func (u SIPUser) ShortNumber() string {
	if u.Extension == "" && u.Domain() != "" && validateExtension(u.LocalName()) == nil {
		return u.LocalName()
	}
	return u.Extension
}

// FoldDomain returns a host name as domains are stored and compared.
func FoldDomain(host string) string { return strings.TrimSuffix(strings.ToLower(host), ".") }

// domainName is a host name of RFC 3261 section 25.1 with at least two labels. The last begins with a letter, which excludes addresses.
var domainName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?$`)

// ValidateDomain checks a folded SIP domain. The empty one is valid.
func ValidateDomain(domain string) error {
	if domain != "" && (len(domain) > MaxDomain || !domainName.MatchString(domain) || strings.HasSuffix(domain, ".invalid")) {
		return invalid("SIP domain", domain,
			fmt.Sprintf("write a host name of up to %d ASCII characters, without sip: and port, such as acme.example.com", MaxDomain))
	}
	return nil
}

func validateQualified(username string) error {
	local, domain, qualified := strings.Cut(username, "@")
	if qualified && (local == "" || domain == "" || len(username) > MaxUsername) {
		return invalid("SIP user name", username, fmt.Sprintf("write NAME@DOMAIN in at most %d characters", MaxUsername))
	}
	return ValidateDomain(domain)
}

// SplitAddress undoes SIPUser.Address. A realm may have an @ too, but is not expected to begin with a domain and an @.
func SplitAddress(address string) (username, realm string) {
	username, realm, _ = strings.Cut(address, "@")
	if domain, rest, found := strings.Cut(realm, "@"); found && domainName.MatchString(domain) {
		return username + "@" + domain, rest
	}
	return username, realm
}

// ShownName is LocalName for a text that may also be a number, a URI or the name of a group, which it leaves alone.
func ShownName(text string) string {
	if local, domain, found := strings.Cut(text, "@"); found && !strings.ContainsAny(local, ": ") && domainName.MatchString(domain) {
		return local
	}
	return text
}
