package softphone

import (
	"context"
	"encoding/json"
	"io"
	"net/http"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
)

// VisitorTURNPattern is the route of VisitorTURN. The body is the token of a call link, so that no proxy logs it.
const VisitorTURNPattern = "POST /phone/turn"

const maxToken = 4096

// VisitorTURN gives the page of a call link its TURN credentials before it calls.
type VisitorTURN func(ctx context.Context, token string) turn.Grant

func (grant VisitorTURN) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxToken))
	if err != nil {
		http.Error(w, "send the part of the call link after #, of at most 4 KiB", http.StatusBadRequest)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(grant(r.Context(), string(token))) // fails only if the client has gone
}
