package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func TestWarningsOfASavedApplicationGoToStandardError(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if err := json.NewEncoder(w).Encode(v1.Application{Name: "Menu", Warnings: []string{"nobody hears it"}}); err != nil {
			t.Error(err)
		}
	}))
	defer node.Close()
	c, err := client.New(node.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	var out, errs strings.Builder
	p := printer{w: &out, warnings: &errs}
	err = sendApplication(task{Context: t.Context(), node: c, printer: p}, http.MethodPost, "/applications", nil)
	if err != nil || errs.String() != "Warning: nobody hears it.\n" || strings.Contains(out.String(), "nobody") {
		t.Errorf("%v; standard error %q, output %q", err, errs.String(), out.String())
	}
}
