package dialplan

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// IsHomeDomain reports whether a domain is that of a session's served user, or one below it. A served user that is a tel URI has no
// domain to compare with.
func IsHomeDomain(s *store.IMSSession, domain string) bool {
	return s != nil && (s.Domain == "" || strings.HasSuffix("."+strings.ToLower(domain), "."+strings.ToLower(s.Domain)))
}

// checkDomain refuses a number that is local to a foreign domain. That may be in any country, so our dialling prefixes do not apply.
func (p plan) checkDomain(n telephone.Number) error {
	domain, has := n.Domain()
	ours := func(name string) bool { return name != "" && strings.EqualFold(domain, name) }
	if !has || n.Key() == n.Dialled() || IsHomeDomain(p.IMS, domain) || ours(p.facts.Realm()) || ours(p.facts.Domain(p.Customer)) {
		return nil
	}
	return fmt.Errorf("%w: %w", store.ErrInvalid, refusal.Mark(
		fmt.Errorf("%q is local to the foreign domain %.64q; write it with a plus sign and its country code", n.Dialled(), domain),
		"", "phone-number"))
}
