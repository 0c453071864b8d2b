package rest

import (
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

// The default and the maximum time until a link expires.
const DefaultLinkLifetime, MaxLinkLifetime = 24 * time.Hour, 366 * 24 * time.Hour

// LinkExpiry checks the expiry that a request asks for, which may be zero.
func LinkExpiry(until, now time.Time, usual time.Duration) (time.Time, error) {
	if until.IsZero() {
		until = now.Add(usual)
	}
	if until = until.UTC().Truncate(time.Second); !until.After(now) || until.Sub(now) > MaxLinkLifetime {
		return until, problem.New(http.StatusUnprocessableEntity, "until: %s is not within the next year", until.Format(time.RFC3339))
	}
	return until, nil
}
