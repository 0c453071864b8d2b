package signaling

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Referrer is a DialogHandler whose peer may transfer the call (RFC 3515), or add and remove participants (RFC 4579).
type Referrer interface {
	// Refer returns the status of the response. After a 202, Contact.Told reports the progress.
	Refer(to Contact) (status int)
}

// referTime is the duration of the subscription that a REFER creates. It exceeds the time that a target may ring.
const referTime = 3 * time.Minute

// onRefer answers a REFER. tag is the To tag of the response, if the request begins the dialog.
func (uas *dialogServer) onRefer(t *serverTx, tag string) {
	d := uas.dialog
	d.refers.Lock()
	defer d.refers.Unlock()
	status, extra := uas.refer(t)
	t.reject(status, tag, extra...)
	switch {
	case !d.apart:
	case status >= 300 || !subscribes(t):
		d.finish(End{By: ByLocal, Cause: CauseAbandoned}, false)
	default:
		d.endpoint.config.Clock.AfterFunc(referTime, func() { d.finish(End{By: ByLocal, Cause: CauseHangup}, false) })
	}
}

// subscribes reports whether the sender of a REFER wants NOTIFYs (RFC 4488).
func subscribes(t *serverTx) bool {
	value, _, _ := strings.Cut(t.get("refer-sub"), ";")
	return !strings.EqualFold(strings.TrimSpace(value), "false")
}

func (uas *dialogServer) refer(t *serverTx) (status int, extra []Header) {
	d := uas.dialog
	wrong := func(why string) (int, []Header) { return 400, []Header{Warning(WarnOther, why)} }
	values := t.list("refer-to")
	if len(values) != 1 {
		return wrong("there must be one Refer-To")
	}
	to, err := parseAddress(values[0])
	if err != nil {
		return wrong("Refer-To: " + err.Error())
	}
	replaces, err := replacedBy(&to)
	method, _ := to.uri.UriParams.Get("method")
	leaves := strings.EqualFold(method, "BYE")
	if err != nil || method != "" && !leaves && !strings.EqualFold(method, "INVITE") {
		return wrong("Refer-To: the method must be INVITE, optionally with a valid Replaces, or BYE")
	}
	h, may := d.handler.(Referrer)
	if !may {
		return 403, nil
	}
	contact := Contact{URI: to.spec, User: dialledUser(&to.uri), Host: destination(&to.uri), Replaces: replaces, Leaves: leaves}
	contact.Refer = referDetails(t)
	extra = []Header{{"Contact", d.State().LocalContact}}
	if subscribes(t) {
		contact.asked, contact.eventID = d, strconv.FormatUint(uint64(t.cseq), 10)
		d.uac.addReferral(contact.eventID)
	} else {
		extra = append(extra, Header{"Refer-Sub", "false"})
	}
	status = 500
	func() {
		defer d.endpoint.tasks.recovered("dialog handler")
		status = h.Refer(contact)
	}()
	d.uac.setReferral(contact.eventID, 0, status >= 300)
	return status, extra
}

// NotifyStatus sends the NOTIFY with a status of the call that a REFER has asked for (RFC 3515 section 2.4.5), and waits for its response.
// A final status ends the subscription. Without a subscription it does nothing.
func (c Contact) NotifyStatus(ctx context.Context, status int) error {
	d := c.asked
	if d == nil {
		return nil
	}
	d.refers.Lock() // waits for the response to the REFER
	_, subscribed := d.uac.setReferral(c.eventID, status, status >= 200)
	d.refers.Unlock()
	switch {
	case !subscribed:
		return nil
	case status < 200:
		return d.uac.notifyReferral(ctx, c.eventID, status, referActive)
	case d.apart:
		defer d.finish(End{By: ByLocal, Cause: CauseHangup}, false)
	}
	return d.uac.notifyReferral(ctx, c.eventID, status, "terminated;reason=noresource")
}

// EventID identifies the subscription of a REFER within the call's dialog. It is empty if there is no subscription in that dialog.
func (c Contact) EventID() string {
	if c.asked == nil || c.asked.apart {
		return ""
	}
	return c.eventID
}

// RestoreRefer returns a Contact whose Told continues the subscription with an EventID after a failover.
func (d *Dialog) RestoreRefer(eventID string) Contact {
	if eventID == "" {
		return Contact{}
	}
	d.uac.addReferral(eventID)
	return Contact{asked: d, eventID: eventID}
}

// replacedBy returns the dialog in the Replaces header of a Refer-To URI, or nil.
func replacedBy(to *address) (*Replaced, error) {
	for _, h := range to.uri.Headers {
		if !strings.EqualFold(h.K, "Replaces") {
			continue
		}
		value, err := url.PathUnescape(h.V)
		if err != nil {
			return nil, err
		}
		r, err := parseReplaces(value)
		if err != nil {
			return nil, err
		}
		return &r.Replaced, nil
	}
	return nil, nil
}

// Refer asks the peer to call an address instead. Once the peer has agreed, the channel delivers the statuses that it reports for
// that call. The last one is 200 or higher.
func (d *Dialog) Refer(ctx context.Context, to Contact, extra ...Header) (statuses <-chan int, err error) {
	told := make(chan int, maxUnreadStatuses)
	d.mu.Lock()
	d.referred = told
	d.mu.Unlock()
	res, err := d.uac.exchange(ctx, "REFER", append([]Header{{"Refer-To", "<" + to.URI + ">"}}, extra...))
	return told, failureOf(res, err)
}

// maxUnreadStatuses bounds the unread statuses. Further ones are dropped.
const maxUnreadStatuses = 8

// onNotify takes a status of the call that our REFER has asked for (RFC 3515 section 2.4.5).
func (uas *dialogServer) onNotify(t *serverTx) (status int) {
	d := uas.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	if event, _, _ := strings.Cut(t.get("event"), ";"); d.referred == nil || !strings.EqualFold(strings.TrimSpace(event), "refer") {
		return 481 // RFC 6665 section 4.1.3
	}
	if _, err := fmt.Sscanf(string(t.body), "SIP/2.0 %d", &status); err != nil {
		return 400
	}
	select {
	case d.referred <- status:
	default:
	}
	return 200
}
