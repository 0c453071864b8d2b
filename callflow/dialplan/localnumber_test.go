package dialplan

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

type catalogueWithDomain struct{ catalogue }

func (catalogueWithDomain) Domain(store.CustomerID) string { return "acme.example" }

func TestOnlyOurDomainsHaveOurDiallingPrefixes(t *testing.T) {
	for _, c := range []struct {
		domain string
		ims    *store.IMSSession
		ours   bool
	}{
		{domain: "conclave", ours: true},
		{domain: "ACME.example", ours: true},
		{domain: "other.example"},
		{domain: "ims.example", ims: &store.IMSSession{Domain: "IMS.example"}, ours: true},
		{domain: "262.eps.ims.example", ims: &store.IMSSession{Domain: "ims.example"}, ours: true},
		{domain: "otherims.example", ims: &store.IMSSession{Domain: "ims.example"}},
		{domain: "other.example", ims: &store.IMSSession{}, ours: true},
	} {
		p := plan{Request: Request{IMS: c.ims}, facts: catalogueWithDomain{}}
		if err := p.checkDomain(p.facts.Country().Read("040555000;phone-context=" + c.domain)); (err == nil) != c.ours {
			t.Errorf("%s in the session %+v: %v", c.domain, c.ims, err)
		}
	}
}
