package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// requestTime bounds a request together with its response.
	requestTime = 15 * time.Second
	// maxAnswer bounds how much of a response is read and discarded. Only its status matters.
	maxAnswer = 4 << 10
)

// errGone means that the receiver wants no more deliveries.
var errGone = errors.New("the receiver answered 410 Gone")

// payload is the body of a request.
type payload struct {
	ID        store.EventID   `json:"id"`
	Type      store.EventType `json:"type"`
	Timestamp time.Time       `json:"timestamp"`
	Data      json.RawMessage `json:"data"`
}

// newClient returns a client restricted to the allowed addresses. It uses no proxy and follows no redirects.
func newClient(r Reach, idlePerHost int) *http.Client {
	return &http.Client{
		Timeout:       requestTime,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{DialContext: r.Dial, TLSHandshakeTimeout: requestTime, MaxResponseHeaderBytes: 16 << 10,
			MaxIdleConnsPerHost: idlePerHost, MaxIdleConns: atOnce, IdleConnTimeout: 30 * time.Second},
	}
}

// post sends a signed request, and returns the status of its response.
func (p payload) post(ctx context.Context, client *http.Client, address string, secrets []string, now time.Time) (int, error) {
	body, err := json.Marshal(p)
	if err != nil {
		return 0, fmt.Errorf("encode the event: %w", err)
	}
	signed, err := signatures(secrets, string(p.ID), now, body)
	if err != nil {
		return 0, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return 0, fmt.Errorf("build the request: %w", err)
	}
	for name, value := range map[string]string{"Content-Type": "application/json", "User-Agent": "Conclave",
		"Webhook-Id": string(p.ID), "Webhook-Timestamp": strconv.FormatInt(now.Unix(), 10), "Webhook-Signature": signed} {
		req.Header.Set(name, value)
	}
	req.Header["Idempotency-Key"] = nil // not sent; it lets net/http retry if the receiver has closed an idle connection
	res, err := client.Do(req)
	if err != nil {
		if told, ok := errors.AsType[*url.Error](err); ok {
			err = told.Err // without the URL, which may have a secret of the receiver's in it
		}
		return 0, err
	}
	defer res.Body.Close()
	_, _ = io.CopyN(io.Discard, res.Body, maxAnswer) // so that the connection can be used again
	return res.StatusCode, nil
}

// send makes one delivery attempt, and returns nil if the receiver has accepted the event.
func (d *Deliverer) send(ctx context.Context, e store.DueEvent) error {
	status, err := payload{e.ID, e.Type, e.At, e.Data}.post(ctx, d.client, e.URL, e.Secrets, d.clock.Now())
	switch {
	case err != nil:
		return err
	case status >= 200 && status < 300:
		return nil
	case status == http.StatusGone:
		return errGone
	case status >= 300 && status < 400:
		return fmt.Errorf("the receiver answered %d; redirects are not followed: change the webhook's URL", status)
	}
	return fmt.Errorf("the receiver answered %d %s", status, http.StatusText(status))
}
