package load

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/conclave-voice/conclave/testenv/load/fleet"
)

// AddFleet imports the users of a fleet. It also removes the rule that trusts loopback, so that the rate limits apply.
func (t *Target) AddFleet(ctx context.Context, phones int) error {
	var rules page[struct{ ID, Action string }]
	if err := t.call(ctx, http.MethodGet, "/call-rules", nil, &rules); err != nil {
		return err
	}
	for _, rule := range rules.Items {
		if rule.Action != "trust" {
			continue
		}
		if err := t.call(ctx, http.MethodDelete, "/call-rules/"+rule.ID, nil, nil); err != nil {
			return err
		}
	}
	for first := 0; first < phones; first += fleet.SheetRows {
		if err := t.importUsers(ctx, fleet.Sheet("conf1234", first, phones)); err != nil {
			return fmt.Errorf("import SIP users: %w", err)
		}
	}
	return nil
}

func (t *Target) importUsers(ctx context.Context, sheet []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, t.api+"/api/v1/spreadsheets/sip-users", bytes.NewReader(sheet))
	if err != nil {
		return err
	}
	req.Header = t.credentials()
	req.Header.Set("Content-Type", "text/csv")
	res, err := t.client.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %.500s", res.Status, answer)
	}
	return err
}
