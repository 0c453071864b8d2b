package signaling

import (
	"context"
	"errors"
	"strings"
)

// Alert sends a 180 with Alert-Info in a dialog that Progress began, unless the call has been answered. It does not wait.
func (d *Dialog) Alert(info string) error {
	early := d.earlyState()
	switch {
	case early == nil || early.promised.Load():
		return errors.New("the call has been answered")
	case early.invite.tx.hasToken("require", "100rel"):
		return errors.New("the caller accepts only reliable provisional responses")
	}
	return d.worker.enqueue(event{call: func() { _ = early.invite.Ringing(Header{"Alert-Info", info}) }}) // the caller may have cancelled
}

// Send sends a request that does not change the dialog, such as INFO, and returns the status of its final response.
func (d *Dialog) Send(ctx context.Context, method string, headers []Header, contentType, body string) (status int, err error) {
	var content Header
	if body != "" {
		content = Header{contentType, body}
	}
	res, err := d.uac.exchangeBody(ctx, method, headers, content)
	if err != nil {
		return 0, err
	}
	return res.status, nil
}

// ReferDetails are the headers of a received REFER.
type ReferDetails struct {
	ReferTo, ReferredBy, UserAgent string
	ReferredByUser                 string
	Custom                         []Header // those that begin with X-, with names in lower case
}

func referDetails(t *serverTx) *ReferDetails {
	r := &ReferDetails{ReferTo: t.get("refer-to"), ReferredBy: t.get("referred-by"), UserAgent: t.get("user-agent")}
	if by, err := parseAddress(r.ReferredBy); err == nil {
		r.ReferredByUser = uriUser(&by.uri)
	}
	for _, f := range t.fields {
		if strings.HasPrefix(f.key, "x-") {
			r.Custom = append(r.Custom, Header{f.key, f.value})
		}
	}
	return r
}
