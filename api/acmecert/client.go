package acmecert

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

const (
	// requestTimeout limits each exchange with the CA other than an order.
	requestTimeout = 20 * time.Second
	// longestRetryAfter is the period of Let's Encrypt's longest rate limits. It keeps a mistaken header from ending all renewals.
	longestRetryAfter = 7 * 24 * time.Hour
)

// exchange gives do a client of the CA. It also returns how long the CA has asked to wait, if it has refused a request with Retry-After.
func (d Domain) exchange(ctx context.Context, timeout time.Duration, do func(context.Context, *acme.Client) error) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: d.Roots}, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	patient := &patientTransport{next: transport, refusals: map[string]error{}}
	err := do(ctx, &acme.Client{Directory: d.Directory, UserAgent: "Conclave", HTTPClient: &http.Client{Transport: patient},
		Logger: slog.New(slog.DiscardHandler)})
	return patient.wait, err
}

// patientTransport honours Retry-After (RFC 8555 section 6.6). acmez does not report that header, and repeats some refused requests at once.
type patientTransport struct {
	next     http.RoundTripper
	wait     time.Duration
	refusals map[string]error // by URL
}

func (t *patientTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := t.refusals[r.URL.String()]; err != nil {
		return nil, err
	}
	res, err := t.next.RoundTrip(r)
	if err != nil || res.StatusCode != http.StatusTooManyRequests && res.StatusCode < http.StatusInternalServerError {
		return res, err
	}
	if wait := retryAfter(res.Header); wait > 0 {
		t.wait = max(t.wait, wait)
		t.refusals[r.URL.String()] = fmt.Errorf("the CA has answered %s, and asks to wait %s", res.Status, wait)
	}
	return res, nil
}

// retryAfter reads seconds or a date (RFC 9110 section 10.2.3). A date counts from the response's own, because the clocks may differ.
func retryAfter(h http.Header) time.Duration {
	if seconds, err := strconv.ParseUint(h.Get("Retry-After"), 10, 64); err == nil {
		return time.Duration(min(seconds, uint64(longestRetryAfter/time.Second))) * time.Second
	}
	until, err := http.ParseTime(h.Get("Retry-After"))
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(h.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return min(max(until.Sub(now), 0), longestRetryAfter)
}

// refused reports whether the CA objects to the request itself, so that it is useless to repeat it.
func refused(err error) bool {
	problem, ok := errors.AsType[acme.Problem](err)
	return ok && problem.Status < http.StatusInternalServerError && problem.Status != http.StatusTooManyRequests &&
		problem.Type != acme.ProblemTypeBadNonce
}

// problemType returns "" for an error that is not the CA's.
func problemType(err error) string {
	problem, _ := errors.AsType[acme.Problem](err)
	return problem.Type
}
