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
func newClient(r Reach) *http.Client {
	return &http.Client{
		Timeout:       requestTime,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{DialContext: r.Dial, TLSHandshakeTimeout: requestTime, MaxResponseHeaderBytes: 16 << 10,
			MaxIdleConnsPerHost: 1, MaxIdleConns: atOnce, IdleConnTimeout: 30 * time.Second},
	}
}

// send makes one delivery attempt, and returns nil if the receiver has accepted the event.
func (d *Deliverer) send(ctx context.Context, e store.DueEvent) error {
	body, err := json.Marshal(payload{e.ID, e.Type, e.At, e.Data})
	if err != nil {
		return fmt.Errorf("encode the event: %w", err)
	}
	now := d.clock.Now()
	signed, err := signatures(e.Secrets, string(e.ID), now, body)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.URL, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("build the request: %w", err)
	}
	for name, value := range map[string]string{"Content-Type": "application/json", "User-Agent": "Conclave",
		"Webhook-Id": string(e.ID), "Webhook-Timestamp": strconv.FormatInt(now.Unix(), 10), "Webhook-Signature": signed} {
		req.Header.Set(name, value)
	}
	res, err := d.client.Do(req)
	if err != nil {
		if told, ok := errors.AsType[*url.Error](err); ok {
			err = told.Err // without the URL, which may have a secret of the receiver's in it
		}
		return err
	}
	defer res.Body.Close()
	_, _ = io.CopyN(io.Discard, res.Body, maxAnswer) // so that the connection can be used again
	switch {
	case res.StatusCode >= 200 && res.StatusCode < 300:
		return nil
	case res.StatusCode == http.StatusGone:
		return errGone
	case res.StatusCode >= 300 && res.StatusCode < 400:
		return fmt.Errorf("the receiver answered %d; redirects are not followed: change the webhook's URL", res.StatusCode)
	}
	return fmt.Errorf("the receiver answered %d %s", res.StatusCode, http.StatusText(res.StatusCode))
}
