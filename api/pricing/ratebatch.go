package pricing

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// maxRateBatch is the size of a batch in bytes: room for v1.MaxBatchRates with a fee and a time each.
const maxRateBatch = 48 << 20

// putRateBatch sets more rates in one transaction than a JSON body can have.
func (h tariffResource) putRateBatch(ctx context.Context, in *InTariff) (*rest.Reply[v1.RatesSet], error) {
	t, err := backend.Query(ctx, h.database, func(ctx context.Context) (store.Tariff, error) {
		return lookup.Tariff(ctx, h.store, in.Tariff)
	})
	if err != nil {
		return nil, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
	body := bytes.TrimSpace(rest.Uploaded(ctx))
	n := bytes.Count(body, []byte("\n")) + 1
	if n > v1.MaxBatchRates {
		return nil, problem.New(http.StatusUnprocessableEntity, "the batch has %d lines; the limit is %d", n, v1.MaxBatchRates)
	}
	rates, now := make([]store.Rate, 0, n), h.now()
	for line := range bytes.Lines(body) {
		var r store.Rate
		v, err := decodeRate(line)
		if err == nil {
			r, err = wholeRate(h.country, h.now(), t, v)
		}
		if err != nil {
			p, _ := backend.AsProblem(err)
			return nil, problem.New(p.GetStatus(), "line %d: %s", len(rates)+1, p)
		}
		if r.From.IsZero() {
			r.From = now
		}
		rates = append(rates, r)
	}
	return backend.Query(ctx, h.database, func(ctx context.Context) (*rest.Reply[v1.RatesSet], error) {
		return &rest.Reply[v1.RatesSet]{Body: v1.RatesSet{Rates: len(rates)}}, h.store.PutRates(ctx, rates)
	})
}

// ReadRate checks a rate, whatever its tariff and its start, and returns it as it would be stored.
func ReadRate(country telephone.Country, v v1.Rate) (store.Rate, error) {
	return wholeRate(country, time.Time{}, store.Tariff{ID: anyTariff}, v)
}

var anyTariff = store.NewTariffID()

// maxRateLine is the size in bytes of a rate with all its periods.
const maxRateLine = 8 << 10

func decodeRate(line []byte) (v1.Rate, error) {
	var v struct {
		v1.Rate
		PerMinute *money.Amount `json:"perMinute"` // a missing price must not pass for 0
	}
	lines := json.NewDecoder(bytes.NewReader(line))
	lines.DisallowUnknownFields()
	var err error
	if len(line) > maxRateLine {
		err = fmt.Errorf("the line exceeds %d bytes", maxRateLine)
	} else if err = lines.Decode(&v); err == nil && (v.PerMinute == nil || lines.More()) {
		return v.Rate, problem.New(http.StatusUnprocessableEntity, "write one rate on each line, with its perMinute")
	}
	if err != nil {
		return v.Rate, problem.New(http.StatusUnprocessableEntity, "invalid rate: %s", err)
	}
	v.Rate.PerMinute = *v.PerMinute
	return v.Rate, nil
}
