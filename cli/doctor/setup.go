package doctor

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/conclave-voice/conclave/api/setup"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// checklist reports the open steps of the first-run checklist. They are warnings, because the doctor runs before a node's first start.
func checklist(ctx context.Context, p *examination) {
	if slices.ContainsFunc(p.findings, func(f Finding) bool { return f.Check == "database" && f.Level == Error }) {
		return
	}
	have, err := p.inventory(ctx)
	if err != nil {
		p.add("setup", Warning, "run conclave status when the node is running", "the checklist cannot be read: %v", err)
		return
	}
	list := setup.Checklist(have, setup.Web{PortalURL: p.config.Web.PortalURL, HTTPS: p.places.HTTPS != nil,
		Proxied: p.config.Web.TrustedProxies != "", Demo: p.config.Web.TrustsLoopback()})
	if list.Complete {
		p.add("setup", OK, "", "every step of the checklist is done or skipped")
	}
	for _, s := range list.Steps {
		if s.State != v1.StepOpen {
			continue
		}
		fix := cmp.Or(s.Command, s.Do)
		if s.Optional {
			fix += " (if not needed: conclave status --skip " + s.ID + ")"
		}
		p.add("setup", Warning, fix, "%s: %s", s.Title, s.Problem)
	}
}

func (p *examination) inventory(ctx context.Context) (store.Inventory, error) {
	if p.config.Storage.Embedded() {
		if _, err := os.Stat(p.places.Store); errors.Is(err, fs.ErrNotExist) { // opening it would create it
			return store.Inventory{}, nil
		}
	}
	s, err := sqlstore.Open(ctx, p.places.Store)
	if err != nil {
		return store.Inventory{}, err
	}
	defer s.Close()
	return s.Inventory(ctx)
}
