package signaling

import (
	"context"
	"slices"
	"time"
)

const (
	// refreshTime bounds one request that refreshes the session.
	refreshTime = 32 * time.Second
	// refreshPause is the delay before a failed refresh is retried.
	refreshPause = 10 * time.Second
)

// refresh keeps the session alive (RFC 4028 section 7.4): by UPDATE if the peer allows it, else by re-INVITE with the current SDP. Peers
// that allow UPDATE but reject or ignore it get the re-INVITE too. If both fail, it retries until the session would expire, because audio
// may still be flowing.
func (uac *dialogClient) refresh() {
	d := uac.dialog
	if uac.refreshByUpdate() || uac.refreshByReinvite() {
		return
	}
	d.mu.Lock()
	if d.timer.asked { // and the peer has not refreshed meanwhile
		d.timer.asked, d.timer.again = false, d.endpoint.config.Clock.Now().Add(refreshPause)
	}
	d.mu.Unlock()
	d.worker.wake()
}

// sessionHeaders returns the header fields of a re-INVITE or an UPDATE.
func (uac *dialogClient) sessionHeaders() []Header {
	d := uac.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	timer := askSessionTimer(d.endpoint.config, d.timer, max(d.endpoint.config.MinSE, uac.minSE))
	return slices.Concat([]Header{allowHeader, supportedHeader}, timer, uac.asserted)
}

// raiseInterval reports whether a response is a 422 that asks for a longer session interval than before (RFC 4028 section 7.3).
func (uac *dialogClient) raiseInterval(res *message) bool {
	d := uac.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	raised := res.status == 422 && minSE(res) > uac.minSE
	if raised {
		uac.minSE = minSE(res)
	}
	return raised
}

// refreshByUpdate sends an UPDATE, and reports whether the session is refreshed or has ended.
func (uac *dialogClient) refreshByUpdate() bool {
	d := uac.dialog
	d.mu.Lock()
	update := d.state.PeerUpdates
	d.mu.Unlock()
	if !update {
		return false
	}
	ctx, cancel := context.WithTimeout(d.endpoint.tasks.calls, refreshTime)
	defer cancel()
	res, err := uac.exchange(ctx, "UPDATE", uac.sessionHeaders())
	for err == nil && uac.raiseInterval(res) && ctx.Err() == nil {
		res, err = uac.exchange(ctx, "UPDATE", uac.sessionHeaders())
	}
	if err == nil {
		switch {
		case res.status < 300:
			uac.refreshed(res)
			return true
		case res.status == 481 || res.status == 408:
			d.peerGone(End{By: ByPeer, Cause: CauseGone, Status: res.status})
			return true
		}
		err = statusError(res)
	}
	d.mu.Lock()
	d.state.PeerUpdates = false // until the peer allows it again
	d.mu.Unlock()
	uac.notRefreshed("UPDATE", err)
	return false
}

// refreshByReinvite is like refreshByUpdate, with a re-INVITE.
func (uac *dialogClient) refreshByReinvite() bool {
	d := uac.dialog
	ctx, cancel := context.WithTimeout(d.endpoint.tasks.calls, refreshTime)
	defer cancel()
	err := uac.reinvite(ctx, d.inForce, func(answer []byte) error {
		return d.worker.enqueue(event{call: func() {
			if err := d.uas.remoteAnswer(answer); err != nil {
				d.finish(End{By: ByLocal, Cause: CauseNoAnswer}, true)
			}
		}})
	}, func(error) {})
	if err != nil {
		uac.notRefreshed("INVITE", err)
	}
	return err == nil
}

func (uac *dialogClient) notRefreshed(method string, err error) {
	d := uac.dialog
	d.endpoint.logger.Debug("session refresh failed", "call_id", d.CallID(), "method", method, "error", err)
}
