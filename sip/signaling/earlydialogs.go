package signaling

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

// A proxy may fork our INVITE. Each callee that sends a provisional response then has an early dialog of its own, named by its To
// tag, with its own route, sequence numbers and SDP answer (RFC 3261 sections 12.1.2 and 13.2.1).

const (
	// maxEarlyDialogs bounds those of one INVITE, ended ones included. Further callees can still answer, by a 2xx with SDP.
	maxEarlyDialogs = 32
	// maxPRACKs is how many PRACKs of one early dialog may wait. A response that finds no room is dropped, and is retransmitted.
	maxPRACKs = 8
)

// EarlyHandler follows the media of an outbound call's early dialogs, which it knows by their To tags. All methods but Declined are
// called on the goroutine of Dial.
type EarlyHandler interface {
	// EarlyAnswer takes a callee's answer to the offer of the INVITE. It is called again only if that answer changes.
	EarlyAnswer(tag string, sdp []byte)
	// EarlyOffer answers the offer in an UPDATE (RFC 3311), which follows EarlyAnswer. If that callee answers the call, the result
	// stays in force, and Dial returns this offer in place of an SDP answer.
	EarlyOffer(tag string, offer []byte) (answer []byte, err error)
	// EarlyEnded reports a 199 (RFC 6228), or the failure of the INVITE.
	EarlyEnded(tag string)
	// Declined takes the SDP of a callee who has answered after another one, and gets a BYE.
	Declined(sdp []byte)
}

// earlyDialogs are those of one INVITE. Only the goroutine of Dial uses them.
type earlyDialogs struct {
	leg   *leg
	cseq  uint32 // of the INVITE
	list  []*earlyDialog
	stop  context.CancelFunc
	open  context.Context // until the final response, even after a CANCEL
	tasks sync.WaitGroup
	held  map[*serverTx]heldRequest
}

// heldRequest is a request that needs an answered call. It may have overtaken a lost 2xx, so it waits for two retransmissions of that.
type heldRequest struct {
	until time.Time
	timer clockwork.Timer
}

// earlyDialog is one callee before the answer. It is the DialogHandler of its dialog, which is in no table and has no worker.
type earlyDialog struct {
	tag     string
	dialog  *Dialog
	handler EarlyHandler // may be nil
	sdp     []byte       // the callee's latest
	updated bool         // sdp is the offer of an UPDATE, so responses to the INVITE no longer count (RFC 6337 section 3.1.1)
	ended   bool
	talks   bool        // it allows the event talk
	rseq    uint32      // of the latest reliable response
	pracks  chan uint32 // RSeqs to acknowledge; nil before the first one
}

func newEarlyDialogs(l *leg, cseq uint32) *earlyDialogs {
	all := &earlyDialogs{leg: l, cseq: cseq, held: map[*serverTx]heldRequest{}}
	all.open, all.stop = context.WithCancel(context.Background())
	return all
}

func (all *earlyDialogs) find(tag string) *earlyDialog {
	if i := slices.IndexFunc(all.list, func(b *earlyDialog) bool { return b.tag == tag }); i >= 0 {
		return all.list[i]
	}
	return nil
}

// provisional takes a provisional response. It returns false for a reliable one that is a retransmission or out of order.
func (all *earlyDialogs) provisional(res *message) (isNew bool) {
	b := all.dialogOf(res)
	if b == nil {
		return true
	}
	if rseq, reliable := rseqOf(res); reliable && !all.acknowledge(b, rseq) {
		return false
	}
	all.reportAlerting(b, res)
	switch sdp, _ := sessionDescription(res); {
	case res.status == 199:
		b.end()
	case b.ended, b.updated, len(sdp) == 0, bytes.Equal(sdp, b.sdp):
	default:
		b.sdp = sdp
		if b.handler != nil {
			b.handler.EarlyAnswer(b.tag, sdp)
		}
	}
	return true
}

// dialogOf finds or creates the early dialog of a provisional response. It returns nil if the response has none.
func (all *earlyDialogs) dialogOf(res *message) *earlyDialog {
	l, tag := all.leg, toTag(res)
	if res.status == 100 {
		return nil
	}
	if b := all.find(tag); b != nil {
		return b
	}
	if len(all.list) == maxEarlyDialogs {
		l.endpoint.logger.Debug("provisional response ignored: too many early dialogs", "call_id", res.get("call-id"), "limit", maxEarlyDialogs)
		return nil
	}
	b := &earlyDialog{tag: tag}
	if l.request.Offer != nil { // otherwise the callee's SDP is an offer, which the ACK answers
		b.handler = l.request.Early
	}
	b.dialog = l.sibling(b, res.flow)
	if b.dialog.initAsClient(res) != nil {
		return nil
	}
	all.list = append(all.list, b)
	return b
}

func toTag(m *message) string {
	to, err := parseAddress(m.get("to"))
	if err != nil {
		return ""
	}
	return to.param("tag")
}

// rseqOf returns the sequence number of a reliable provisional response (RFC 3262 section 7.1).
func rseqOf(res *message) (rseq uint32, reliable bool) {
	n, err := strconv.ParseUint(res.get("rseq"), 10, 32)
	return uint32(n), err == nil && res.hasToken("require", "100rel")
}

// acknowledge queues the PRACK of a response that is the next in its dialog, and reports whether it is (RFC 3262 section 4).
func (all *earlyDialogs) acknowledge(b *earlyDialog, rseq uint32) bool {
	if b.pracks == nil {
		b.pracks = make(chan uint32, maxPRACKs)
		all.tasks.Go(func() { all.sendPRACKs(b) })
	} else if rseq != b.rseq+1 {
		return false
	}
	select {
	case b.pracks <- rseq:
		b.rseq = rseq
		return true
	default:
		return false
	}
}

// sendPRACKs sends one at a time, so that their CSeqs arrive in order. If one fails, it is for the callee to reject the INVITE.
func (all *earlyDialogs) sendPRACKs(b *earlyDialog) {
	e := all.leg.endpoint
	defer e.tasks.recovered("goroutine")
	for {
		select {
		case <-all.open.Done():
			return
		case rseq := <-b.pracks:
			res, err := b.dialog.uac.exchange(all.open, "PRACK", []Header{{"RAck", fmt.Sprintf("%d %d INVITE", rseq, all.cseq)}})
			err = failureOf(res, err)
			if err != nil && all.open.Err() == nil {
				e.logger.Debug("PRACK failed", "call_id", b.dialog.CallID(), "error", err)
			}
		}
	}
}

// serve answers the queued requests that belong in an early dialog, and refuses those that have waited in vain for the answer. All
// wait for the call's worker once answered reports true: they may have followed the 2xx.
func (all *earlyDialogs) serve(answered func() bool) {
	belongs := func(t *serverTx) bool { return slices.Contains([]string{"UPDATE", "INFO", "OPTIONS"}, t.method) }
	due := func(ev event) bool {
		return ev.tx != nil && all.find(ev.request.from.param("tag")) != nil && !answered() && (belongs(ev.tx) || all.hasWaited(ev.tx))
	}
	for _, ev := range all.leg.dialog.worker.extract(due) {
		switch b := all.find(ev.request.from.param("tag")); {
		case b.ended || ev.tx.method == "BYE":
			ev.tx.reject(481, "")
		case belongs(ev.tx):
			b.dialog.uas.handle(ev)
		case ev.tx.method == "INVITE": // RFC 3261 section 14.2
			ev.tx.reject(491, "")
		default:
			ev.tx.reject(403, "", Warning(WarnOther, "the call has not been answered"))
		}
	}
}

// hasWaited starts the wait of a request, or reports whether that is over. A BYE is held as long as a 2xx may be retransmitted.
func (all *earlyDialogs) hasWaited(t *serverTx) bool {
	config, worker := &all.leg.endpoint.config, &all.leg.dialog.worker
	h, known := all.held[t]
	if known && !config.Clock.Now().Before(h.until) {
		delete(all.held, t)
		return true
	}
	if wait := 4 * config.T1; !known {
		if t.method == "BYE" {
			wait = 64 * config.T1
		}
		all.held[t] = heldRequest{config.Clock.Now().Add(wait), config.Clock.AfterFunc(wait, worker.announce)}
	}
	return false
}

// close ends the early dialogs with the INVITE's final response, which is nil if there is none. The call's dialog continues that of
// a 2xx. The result is the callee's SDP in force.
func (all *earlyDialogs) close(res *message) (sdp []byte) {
	all.stop()
	all.tasks.Wait()
	for _, h := range all.held {
		h.timer.Stop()
	}
	d := all.leg.dialog
	for _, b := range all.list { // so a BYE to any of the callees is in order
		cseq := b.dialog.State().LocalCSeq
		d.mu.Lock()
		d.state.LocalCSeq = max(d.state.LocalCSeq, cseq)
		d.mu.Unlock()
	}
	if res == nil || res.status >= 300 {
		for _, b := range all.list {
			b.end()
		}
		return nil
	}
	sdp, _ = sessionDescription(res)
	b := all.find(toTag(res))
	if b == nil && len(all.list) == 1 {
		b = all.find("") // some gateways send provisional responses without a tag
	}
	if b == nil {
		return sdp
	}
	state := b.dialog.State()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.state.RemoteCSeq, d.state.RemoteCSeqKnown = state.RemoteCSeq, state.RemoteCSeqKnown
	if b.updated {
		d.localSDP = state.LocalSDP
	}
	if b.updated || len(sdp) == 0 {
		return b.sdp
	}
	return sdp
}

func (b *earlyDialog) end() {
	if !b.ended && b.handler != nil {
		b.handler.EarlyEnded(b.tag)
	}
	b.ended = true
}

// Offer answers an UPDATE.
func (b *earlyDialog) Offer(offer []byte) ([]byte, error) {
	switch {
	case b.sdp == nil: // our own offer has no answer yet (RFC 3311 section 5.2)
		return nil, &StatusError{Status: 491}
	case b.handler == nil:
		return nil, &StatusError{Status: 488}
	}
	answer, err := b.handler.EarlyOffer(b.tag, offer)
	if err == nil {
		b.sdp, b.updated = offer, true
	}
	return answer, err
}

// Info discards the request: the callee's DTMF does not pass before the answer.
func (*earlyDialog) Info(string, []byte) int { return 200 }

// An early dialog has no re-INVITE, and no worker that reports its end.

func (*earlyDialog) LocalOffer() ([]byte, error) { return nil, &StatusError{Status: 491} }
func (*earlyDialog) RemoteAnswer([]byte) error   { return nil }
func (*earlyDialog) Ended(End)                   {}
