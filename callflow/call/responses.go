package call

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// emitsResponses makes dial emit Progressed and Responded. The latter leaves out repeated provisional responses, of which a peer can
// send any number.
func (c *Call) emitsResponses(dial ladder.Dial) ladder.Dial {
	return func(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
		r.CallID = cmp.Or(r.CallID, rand.Text())
		c.recordDialog(r.CallID)
		emit := func(status int, phrase string, media bool) {
			c.Emit(Responded{callinfo.Response{SIPCallID: r.CallID, Status: status, Phrase: Readable(phrase), Media: media}})
		}
		also, seen := r.Progress, map[bool]bool{}
		r.Progress = func(status int, sdp []byte) {
			if also != nil {
				also(status, sdp)
			}
			if status >= 180 && status <= 183 {
				c.Emit(Progressed{status})
			}
			if media := len(sdp) > 0; status > 100 && status < 199 && !seen[media] { // 199 ends an early dialog (RFC 6228)
				seen[media] = true
				emit(status, "", media)
			}
		}
		emit(100, "", false)
		dialog, answer, err := dial(ctx, r, h)
		if refused, is := errors.AsType[*signaling.StatusError](err); is {
			emit(refused.Status, refused.Reason, false)
		} else if err == nil {
			emit(200, "", false)
		}
		return dialog, answer, err
	}
}
