package load

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/load/codecs"
)

// Room is one of the rooms that were made for the callers.
type Room struct {
	ID   string
	Code string // the access code
}

// AddRooms creates rooms for the demo account, with funds for all their callers.
func (t *Target) AddRooms(ctx context.Context, n int) ([]Room, error) {
	return t.AddAccountsRooms(ctx, n, 0, 1)
}

// AddAccountsRooms is AddRooms for several accounts, which take turns. Every second of several has a participant limit that just
// suffices for rooms of the given size. The rooms have no announcements or music, for a voice is no caller's tone.
func (t *Target) AddAccountsRooms(ctx context.Context, n, size, accounts int) (rooms []Room, err error) {
	const demo, funds = "conf1234", "100000.00"
	if err := t.call(ctx, http.MethodPost, "/accounts/"+demo+"/top-ups", map[string]any{"amount": funds, "reason": "load"}, nil); err != nil {
		return nil, err
	}
	var first struct{ CustomerID, TariffID string }
	if err := t.call(ctx, http.MethodGet, "/accounts/"+demo, nil, &first); err != nil {
		return nil, err
	}
	names := []string{demo}
	for i := 1; i < accounts; i++ {
		names = append(names, fmt.Sprint("load-", i))
		account := map[string]any{"name": names[i], "customerId": first.CustomerID, "tariffId": first.TariffID, "openingBalance": funds,
			"maxParticipants": i % 2 * size * ((n + accounts - 1) / accounts)}
		if err := t.call(ctx, http.MethodPost, "/accounts", account, nil); err != nil {
			return nil, err
		}
	}
	for i := range n {
		code := strconv.Itoa(5000000 + i)
		room := map[string]any{"account": names[i%accounts], "name": "load " + code, "guestCode": code, "entrySound": "none", "exitSound": "none",
			"announceCount": false, "music": false, "recording": map[string]any{"announce": false}}
		made := Room{Code: code}
		if err := t.call(ctx, http.MethodPost, "/rooms", room, &made); err != nil {
			return nil, err
		}
		rooms = append(rooms, made)
	}
	return rooms, nil
}

// Records returns the number of usage records, after waiting some seconds for the expected number. It is an error if the ledger does
// not agree with them.
func (t *Target) Records(ctx context.Context, expected int) (int, error) {
	for deadline := time.Now().Add(10 * time.Second); ; {
		var audit struct {
			Records int
			Wrong   []any
		}
		if err := t.call(ctx, http.MethodGet, "/billing/audit", nil, &audit); err != nil {
			return 0, err
		}
		if len(audit.Wrong) > 0 {
			return audit.Records, fmt.Errorf("the ledger does not add up: %v", audit.Wrong)
		}
		if audit.Records >= expected || time.Now().After(deadline) {
			return audit.Records, nil
		}
		if err := Sleep(ctx, time.Second); err != nil {
			return 0, err
		}
	}
}

// Codes are the access codes of rooms.
func Codes(rooms []Room) (list []string) {
	for _, r := range rooms {
		list = append(list, r.Code)
	}
	return list
}

// NeedCodecs returns an error that names the node's unavailable codecs and their missing dependencies.
func (t *Target) NeedCodecs(ctx context.Context, wanted []codecs.Codec) error {
	var has []codecStatus
	if err := t.call(ctx, http.MethodGet, "/codecs", nil, &has); err != nil {
		return err
	}
	for _, w := range wanted {
		i := slices.IndexFunc(has, func(c codecStatus) bool { return strings.EqualFold(c.Name, w.Encoding()) })
		switch {
		case i < 0:
			return fmt.Errorf("the node has no %s: it does not support it", w.Name)
		case !has[i].Available || !has[i].Encodes || !has[i].Decodes:
			return fmt.Errorf("the node has no %s: %s", w.Name, has[i].Reason)
		}
	}
	return nil
}

// codecStatus is a codec in the API.
type codecStatus struct {
	Name                        string
	Available, Encodes, Decodes bool
	Reason                      string // why it is not available, and what to install
}

// page is a list response of the API.
type page[T any] struct{ Items []T }

// call sends an API request, and decodes the response into out unless that is nil.
func (t *Target) call(ctx context.Context, method, path string, body, out any) error {
	answer, err := t.request(ctx, method, t.api+"/api/v1"+path, body)
	if err == nil && out != nil {
		err = json.Unmarshal(answer, out)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	return nil
}

func (t *Target) credentials() http.Header {
	if t.token == "" {
		return http.Header{}
	}
	return http.Header{"Authorization": {"Bearer " + t.token}}
}

// request sends a request with a body in JSON (nil: none) and returns the answer's. A
// status other than 2xx is an error.
func (t *Target) request(ctx context.Context, method, url string, body any) ([]byte, error) {
	var content io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		content = bytes.NewReader(text)
	}
	req, err := http.NewRequestWithContext(ctx, method, url, content)
	if err != nil {
		return nil, err
	}
	req.Header = t.credentials()
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := t.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode/100 != 2 {
		err = fmt.Errorf("%s: %s", res.Status, bytes.TrimSpace(answer))
	}
	return answer, err
}
