package callflow

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/ladder"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/store"
)

// No node can call a browser. So when its network changes, or its node is lost, the page makes a new call that names the old one.
// Whichever node of the site gets that goes on with the call: same participant, same stay, same mutes.

const (
	// awayTime is how long a node that has taken such a call over waits for the page.
	awayTime = 30 * time.Second
	// comebackTime bounds the way from the page's INVITE to its ACK.
	comebackTime = 10 * time.Second
	// claimPause is the time between two tries to get the call, while nodes hand it to one another.
	claimPause = 100 * time.Millisecond
)

// comeback is the page's new INVITE.
type comeback struct {
	ctx  context.Context
	in   *signaling.Invite
	done chan struct{}
}

var (
	errAway      = errors.New("the browser has not come back")
	errOvertaken = errors.New("the caller has come back at another node")
)

// serveComeback gives an INVITE to the call that it names.
func (e *Engine) serveComeback(ctx context.Context, in *signaling.Invite, id store.CallID, seat string) {
	ctx, cancel := context.WithTimeout(ctx, comebackTime)
	defer cancel()
	c, known := e.claim(ctx, id, seat)
	if c != nil {
		back := comeback{ctx, in, make(chan struct{})}
		select {
		case c.browser.back <- back:
			c.leg.Wake()
			select {
			case <-back.done:
			case <-ctx.Done():
			}
		default: // it has sent two
		}
	}
	status := 481
	if known {
		status = 503
	}
	_ = in.Reject(signaling.Rejection{Status: status}) // unless the call has answered
}

// claim finds the call of a page, and makes it this node's. known says that it goes on, though it cannot be had now.
func (e *Engine) claim(ctx context.Context, id store.CallID, seat string) (c *call, known bool) {
	rightful := func(state []byte) bool {
		k, err := readKept(state)
		return err == nil && k.Browser != nil && k.Browser.Seat == seat
	}
	for {
		e.mu.Lock()
		c := e.calls[id]
		e.mu.Unlock()
		switch {
		case c != nil && (c.browser == nil || c.browser.Seat != seat):
			return nil, false
		case c != nil && !isClosed(c.overtaken.closed):
			return c, true
		case e.config.Custody == nil:
			return nil, false
		case e.refuses() != "":
			return nil, true
		}
		if c == nil {
			found, err := e.config.Custody.Claim(ctx, e, id, rightful)
			if !found && err == nil {
				return nil, false
			} else if err == nil {
				continue
			}
		}
		select {
		case <-e.config.Clock.After(claimPause):
		case <-ctx.Done():
			return nil, true
		}
	}
}

// welcomeBack goes on with the call in the page's new dialog.
func (c *call) welcomeBack(back comeback) error {
	defer close(back.done)
	if c.phase >= leaving {
		return back.in.Reject(signaling.Rejection{Status: 481})
	}
	c.messages.Follow(back.in.CallID(), ladder.Peer{Kind: ladder.Caller})
	if err := c.leg.Replace(back.ctx, back.in); err != nil {
		c.step("comeback", failed, err.Error())
		return err
	}
	c.row.Source, c.browser.last = back.in.Source().String(), lastShown{}
	c.step("comeback", ok, "from "+c.row.Source)
	c.keep()
	return nil
}

// awaitBrowser is what a node does in place of a re-INVITE.
func (c *call) awaitBrowser() error {
	if err := c.leg.Open(c.whereabouts()); err != nil {
		return err
	}
	limit := c.engine.config.Clock.NewTimer(awayTime)
	defer limit.Stop()
	for {
		select {
		case back := <-c.browser.back:
			if c.welcomeBack(back) == nil {
				return nil
			}
		case <-c.overtaken.closed:
			return errOvertaken
		case <-c.stop:
			return errAway
		case <-limit.Chan():
			return errAway
		}
	}
}
