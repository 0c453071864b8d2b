package apitest

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// unhurried is a store that adds up only if it may take its time.
type unhurried struct{ *sqlstore.Store }

func (s unhurried) Audit(ctx context.Context) (store.Audit, error) {
	if _, hurried := ctx.Deadline(); hurried {
		return store.Audit{}, errors.New("it takes minutes")
	}
	return s.Store.Audit(ctx)
}

// To add everything up takes as long as it does.
func TestAuditTakesItsTime(t *testing.T) {
	f := newFixture(t, false)
	f.config.Store = unhurried{f.store}
	f.server = httptest.NewServer(api.New(f.config))
	t.Cleanup(f.server.Close)
	if status, text := f.ask("operator", http.MethodGet, "/api/v1/billing/audit", ""); status != http.StatusOK {
		t.Errorf("%d %s", status, text)
	}
}
