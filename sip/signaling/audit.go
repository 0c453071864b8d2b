package signaling

import (
	"context"
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// A response to OPTIONS does not prove that a call exists. Proxies answer it for a phone that is dead, and many phones answer it without
// looking the dialog up, also after a restart. The requests here are relayed by proxies, and need the dialog at the peer.

var (
	// absentStatuses say that the peer lacks the dialog, or that a proxy cannot reach the peer.
	absentStatuses = []int{404, 408, 410, 430, 477, 480, 481, 502, 503, 504}
	// peerRefusals are the refusals of a re-INVITE that come from a user agent, and not from a proxy.
	peerRefusals = []int{401, 405, 415, 488, 491, 501, 606}
)

// Audit returns nil if the peer itself shows that it still has the call. It refreshes the session without a change (RFC 4028 section
// 7.4): by UPDATE if the peer allows that, and else by re-INVITE. If that leaves a doubt, an INFO decides. A re-INVITE without any
// response outlasts ctx, until its transaction times out or the dialog ends. Audit never ends the dialog; its caller decides.
//
// Set contested if another node may have taken the dialog over. A refresh could take it back, so Audit then sends an INFO as Ping does.
func (d *Dialog) Audit(ctx context.Context, contested bool) error {
	if contested || d.uac.mayBeTaken() || !d.Confirmed() { // an early dialog allows no refresh
		status, err := d.ping(ctx)
		if status == 500 {
			return ErrOvertaken
		}
		return err
	}
	if decided, err := d.uac.auditByUpdate(ctx); decided {
		return err
	}
	return d.uac.auditByReinvite(ctx)
}

// auditByUpdate waits only briefly, because some peers that allow UPDATE ignore it.
func (uac *dialogClient) auditByUpdate(ctx context.Context) (decided bool, _ error) {
	d := uac.dialog
	if pacing.IsClosed(d.over) {
		return true, d.endedError()
	}
	if !d.State().PeerUpdates {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 4*d.endpoint.config.T1)
	defer cancel()
	res, err := uac.exchange(ctx, "UPDATE", uac.sessionHeaders())
	switch {
	case err != nil:
		return false, nil
	case res.status < 300:
		uac.refreshed(res)
		return true, nil
	case res.status == 481: // a phone that has restarted might ring for a re-INVITE
		return true, statusError(res)
	}
	return false, nil
}

func (uac *dialogClient) auditByReinvite(ctx context.Context) error {
	d := uac.dialog
	err := d.Propose(ctx, d.inForce, func(answer []byte) error {
		if err := d.uas.remoteAnswer(answer); err != nil { // the media stays as it was
			d.endpoint.logger.Debug("the answer to an audit is unusable", "call_id", d.CallID(), "error", err)
		}
		return nil
	})
	refused, isRefusal := errors.AsType[*StatusError](err)
	if isRefusal && slices.Contains(peerRefusals, refused.Status) || errors.Is(err, ErrMissingAnswer) || errors.Is(err, errWithdrawn) {
		return nil
	}
	// Some phones ignore re-INVITEs. Others refuse them as a proxy or a restarted phone does too, such as with 500 or 603.
	inDoubt := errors.Is(err, ErrTimeout) || isRefusal && !slices.Contains(absentStatuses, refused.Status)
	if inDoubt && d.acceptsInfo(ctx) {
		return nil
	}
	return err
}

// acceptsInfo reports whether an empty INFO gets a 2xx. A phone may refuse the method before it looks the dialog up.
func (d *Dialog) acceptsInfo(ctx context.Context) bool {
	status, err := d.ping(ctx)
	return err == nil && status < 300
}

// Ping is a weaker Audit that cannot disturb the session. It sends an INFO without a body (RFC 2976 section 2.2). Peers refuse that in
// many ways, so it returns nil for every response that does not report the peer absent.
func (d *Dialog) Ping(ctx context.Context) error {
	_, err := d.ping(ctx)
	return err
}

func (d *Dialog) ping(ctx context.Context) (status int, _ error) {
	if pacing.IsClosed(d.over) {
		return 0, d.endedError()
	}
	res, err := d.uac.exchange(ctx, "INFO", nil)
	if err != nil {
		return 0, err
	}
	if slices.Contains(absentStatuses, res.status) {
		return res.status, statusError(res)
	}
	return res.status, nil
}

// mayBeTaken reports whether another endpoint may have the dialog; see Dialog.WithholdBye.
func (uac *dialogClient) mayBeTaken() bool {
	doubt := uac.withholdBye.Load()
	return doubt != nil && (*doubt)()
}
