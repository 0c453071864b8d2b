package signaling

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// A REFER creates a subscription, which its sender may refresh or end by SUBSCRIBE (RFC 3515 section 2.4.4).

// maxReferrals bounds the subscriptions of a dialog. An application may leave one without a final status.
const maxReferrals = 32

var referActive = fmt.Sprintf("active;expires=%d", referTime/time.Second)

func (uac *dialogClient) addReferral(id string) {
	uac.dialog.mu.Lock()
	defer uac.dialog.mu.Unlock()
	if uac.referrals == nil {
		uac.referrals = map[string]int{}
	}
	if len(uac.referrals) >= maxReferrals {
		delete(uac.referrals, uac.oldestReferral())
	}
	uac.referrals[id] = 100
}

// oldestReferral returns the lowest id, which is a CSeq. The lock is held.
func (uac *dialogClient) oldestReferral() (oldest string) {
	for id := range uac.referrals {
		if oldest == "" || cmp.Or(len(id)-len(oldest), strings.Compare(id, oldest)) < 0 {
			oldest = id
		}
	}
	return oldest
}

// setReferral changes the status of a subscription, unless that is 0, and returns the latest.
func (uac *dialogClient) setReferral(id string, status int, ends bool) (latest int, subscribed bool) {
	uac.dialog.mu.Lock()
	defer uac.dialog.mu.Unlock()
	latest, subscribed = uac.referrals[id]
	latest = cmp.Or(status, latest)
	if ends {
		delete(uac.referrals, id)
	} else if subscribed {
		uac.referrals[id] = latest
	}
	return latest, subscribed
}

func (uac *dialogClient) notifyReferral(ctx context.Context, id string, status int, state string) error {
	res, err := uac.exchangeBody(ctx, "NOTIFY", []Header{{"Event", "refer;id=" + id}, {"Subscription-State", state}},
		Header{"message/sipfrag;version=2.0", fmt.Sprintf("SIP/2.0 %d %s\r\n", status, Phrase(status))})
	return failureOf(res, err)
}

// refreshReferral answers a SUBSCRIBE to the event refer. It returns false for any other.
func (uas *dialogServer) refreshReferral(t *serverTx) bool {
	d := uas.dialog
	if name, _, _ := strings.Cut(t.get("event"), ";"); !strings.EqualFold(strings.TrimSpace(name), "refer") {
		return false
	}
	d.mu.Lock()
	id, contact := cmp.Or(parameter(t.get("event"), "id"), d.uac.oldestReferral()), d.state.LocalContact
	d.mu.Unlock()
	lasts, state := referTime, referActive
	if t.has("expires") {
		lasts = min(seconds(t.get("expires")), referTime)
		state = fmt.Sprintf("active;expires=%d", lasts/time.Second)
	}
	if lasts == 0 {
		state = "terminated;reason=timeout"
	}
	status, subscribed := d.uac.setReferral(id, 0, lasts == 0)
	if !subscribed {
		t.reject(403, "")
		return true
	}
	t.reject(200, "", Header{"Contact", contact}, Header{"Expires", strconv.Itoa(int(lasts / time.Second))})
	d.endpoint.tasks.spawn(func() { _ = d.uac.notifyReferral(d.endpoint.tasks.calls, id, status, state) }) // the call continues anyway
	return true
}
