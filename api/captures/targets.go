package captures

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/store"
)

// targets turns what an operator has typed into a filter.
type targets struct {
	replica backend.Copy
	realm   string
	country telephone.Country
}

func (h targets) resolve(ctx context.Context, in v1.CaptureTarget) (t ondemand.Target, f ondemand.Filter, err error) {
	user, number := strings.TrimSpace(in.User), strings.TrimSpace(in.Number)
	carrier, address := strings.TrimSpace(in.Carrier), strings.TrimSpace(in.Address)
	switch peer := carrier + address; {
	case user != "" && number+peer == "":
		u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, user)
		if errors.Is(err, store.ErrNotFound) {
			err = problem.New(http.StatusNotFound, "there is no SIP user %q; give its name, and not its extension", problem.Excerpt(user))
		}
		return ondemand.Target{User: u.Username, Customer: customer, UserKey: u.Key()}, ondemand.Filter{User: u.Username}, err
	case number != "" && user+peer == "":
		if f, err = ondemand.NumberFilter(h.country, number); err != nil {
			return t, f, problem.New(http.StatusUnprocessableEntity, "number: %v", err)
		}
		return ondemand.Target{Number: h.country.Stored(f.Number).String()}, f, nil
	case peer != "" && user+number == "":
		return h.peer(ctx, carrier, address)
	}
	return t, f, problem.New(http.StatusUnprocessableEntity, "name one target: a user, a number, a carrier or an address")
}

func (h targets) peer(ctx context.Context, carrier, address string) (t ondemand.Target, f ondemand.Filter, _ error) {
	if carrier != "" {
		c, err := h.carrier(ctx, carrier)
		if err != nil {
			return t, f, err
		}
		t.Carrier, f = c.Name, ondemand.CarrierFilter(ctx, net.DefaultResolver, c)
	}
	if t.Address = address; address != "" {
		if err := f.AddNetwork(address); err != nil {
			return t, f, problem.New(http.StatusUnprocessableEntity, "address: %v", err)
		}
	}
	return t, f, nil
}

// carrier reads the list, because that is how the replica has carriers.
func (h targets) carrier(ctx context.Context, idOrName string) (store.Carrier, error) {
	for page := (store.Page{Limit: rest.MaxPage}); ; {
		carriers, err := h.replica.ListCarriers(ctx, page)
		if err != nil {
			return store.Carrier{}, err
		}
		for _, c := range carriers {
			if string(c.ID) == idOrName || c.Name == idOrName {
				return c, nil
			}
			page.After = string(c.ID)
		}
		if len(carriers) < page.Limit {
			return store.Carrier{}, problem.New(http.StatusNotFound, "there is no carrier %q; see the list of carriers", problem.Excerpt(idOrName))
		}
	}
}
