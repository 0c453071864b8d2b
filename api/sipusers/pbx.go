package sipusers

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// PBXView returns the settings of a PBX as the API shows them.
func PBXView(p store.PBX) v1.PBX {
	v := v1.PBX{
		IsPBX: p.Enabled, PBXAddress: p.Address.String(), PBXSecondAddress: p.Second.String(), PBXTrustUDP: p.TrustUDP, PBXChannels: p.Channels,
	}
	if p.Fallback != "" {
		v.PBXFallback = "+" + p.Fallback
	}
	return v
}

// setPBX applies a user's trunk settings. The store checks that no other PBX has its addresses.
func setPBX(ctx context.Context, d *drafts.Draft, p *store.PBX, b v1.PBXEdit) error {
	old := *p
	if b.IsPBX != nil && *b.IsPBX != p.Enabled {
		*p = store.PBX{Enabled: *b.IsPBX}
	}
	fields.Apply(&p.TrustUDP, b.PBXTrustUDP)
	fields.Apply(&p.Channels, b.PBXChannels)
	err := cmp.Or(setAddress(&p.Address, b.PBXAddress), setAddress(&p.Second, b.PBXSecondAddress), setFallback(d.Country, p, b.PBXFallback))
	if err != nil || *p == old {
		return err
	}
	caller, moves := auth.CallerOf(ctx), p.Address != old.Address || p.Second != old.Second
	switch {
	case (moves || p.TrustUDP != old.TrustUDP) && caller.Role != store.TokenOperator:
		return problem.New(http.StatusForbidden, "only an operator may change or remove the addresses of a PBX")
	case p.Channels != old.Channels && !caller.Administers():
		return problem.New(http.StatusForbidden, "only an operator or a reseller may change or remove the channels of a PBX")
	case p.Enabled && d.Cluster.Supports(membership.PBXTrunks) != nil: // its error names a node, which is not for customers
		return problem.New(http.StatusConflict, "a PBX can be connected once the operator has upgraded all nodes")
	case moves:
		return pbx.CheckAddresses(ctx, d.Network, *p)
	}
	return nil
}

func setAddress(a *store.PBXAddress, text *string) (err error) {
	if text != nil {
		*a, err = store.ParsePBXAddress(*text)
	}
	return err
}

func setFallback(country telephone.Country, p *store.PBX, text *string) error {
	if text == nil {
		return nil
	}
	p.Fallback = ""
	if strings.TrimSpace(*text) == "" {
		return nil
	}
	number, err := country.Typed(*text)
	if err != nil || len(number) <= store.MaxExtension || strings.ContainsAny(number, "*#") {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"fallback number %q: write a whole telephone number, such as +49 171 1234567", *text), "pbxFallback", "phone-number")
	}
	p.Fallback = number
	return nil
}
