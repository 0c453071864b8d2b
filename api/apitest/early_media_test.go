package apitest

import (
	"net/http"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestNumberWithEarlyMedia(t *testing.T) {
	f := newFixture(t, false)
	const numbers = "/api/v1/numbers"
	if n := put[v1.AccessNumber](f, http.StatusCreated, http.MethodPost, numbers, `{"number":"4989123456","earlyMedia":true}`); !n.EarlyMedia {
		t.Errorf("%+v", n)
	}
	if n := put[v1.AccessNumber](f, http.StatusCreated, http.MethodPost, numbers, `{"number":"4989123457"}`); n.EarlyMedia {
		t.Errorf("%+v", n)
	}
	if n, err := f.store.AccessNumberByNumber(t.Context(), "4989123456"); err != nil || !n.EarlyMedia {
		t.Errorf("%+v, %v", n, err)
	}
}
