package program

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// DialHooks tells a dialled call which hooks its parent's dial has.
type DialHooks struct {
	Refer bool `json:"Refer,omitempty"`
	Hold  bool `json:"Hold,omitempty"`
}

func hooksOf(v *verb.Dial) DialHooks { return DialHooks{v.ReferHook.URL != "", v.OnHoldHook.URL != ""} }

// bridgeHooks implements referHook and onHoldHook. Either party of a dial may transfer or hold. The callee has no connection to the
// application, so its session asks that of the caller, its parent, at whatever node.
type bridgeHooks struct {
	*core
	client     *client
	perform    performer
	redirected func(control.Command) error

	// Guarded by core.mu.
	resume context.CancelFunc // ends the onHoldHook's verbs; nil unless they run
	quiet  chan struct{}      // closed when the last of those have ended
}

// dial returns the running dial, or an empty one.
func (bh *bridgeHooks) dial() *verb.Dial {
	if v, is := bh.current().consumedVerb().Verb.Does.(*verb.Dial); is {
		return v
	}
	return &verb.Dial{}
}

// The statuses reported to the sender of a REFER.
const (
	referTaken    = 200
	referFailed   = 500
	referDeclined = 603
)

// Referred gives a REFER to the referHook, and returns false if there is none. It does not block. parent are the hooks of the dial that
// has made this call. finish gets the status for the final NOTIFY, or 0 for none.
func (s *Session) Referred(parent DialHooks, details map[string]any, finish func(status int)) bool {
	bh, me, st := s.bridgeHooks, s.line.Call(), s.current()
	details["referring_call_sid"] = me.Known
	data := object{"refer_details": details}
	var handle func() int
	switch hook, callee := bh.dial().ReferHook, st.consumedVerb().Callee; {
	case parent.Refer:
		details["referred_call_sid"] = me.Parent
		handle = func() int { return bh.referByParent(data) }
	case hook.URL != "" && callee != nil:
		details["referred_call_sid"] = callee.Known
		handle = func() int {
			return bh.refer(s.ctx, hook, data, func(verbs []verb.Verb) error { return bh.release(callee.Known, verbs) })
		}
	case st.Refer.URL != "":
		handle = func() int {
			if status := bh.refer(s.ctx, st.Refer, data, bh.replaceVerbs); status != referTaken {
				return status
			}
			return 0 // on a 200 the peer would hang up the call that the new verbs are for
		}
	default:
		return false
	}
	return s.background(func() { finish(handle()) })
}

// refer calls a referHook, and gives its verbs to the call that is transferred.
func (bh *bridgeHooks) refer(ctx context.Context, hook verb.Hook, data object, give func([]verb.Verb) error) (status int) {
	verbs, err := bh.client.request(ctx, verbHook, hook, data)
	if err == nil && len(verbs) == 0 {
		return referDeclined
	}
	if err == nil {
		err = give(verbs)
	}
	if err != nil {
		bh.client.reportIfFailed(fmt.Errorf("referHook: %w", err))
		return referFailed
	}
	return referTaken
}

func (bh *bridgeHooks) replaceVerbs(verbs []verb.Verb) error {
	return bh.redirected(control.Command{Verbs: verbs})
}

// release lets the callee continue with its own verbs, and with this call's application.
func (bh *bridgeHooks) release(callee store.CallID, verbs []verb.Verb) error {
	st, me := bh.current(), bh.line.Call()
	own := State{Source: st.Source, Hook: st.Hook, StatusHook: st.StatusHook, Tag: st.Tag, Voice: st.Voice, Verbs: verbs}
	own.Begun, own.Adulting = true, true
	adopted := func(is bool) { bh.change(func(st *State) { st.progress(func(c *Consumed) { c.Adopted = is }) }) }
	adopted(true) // the dial ends before the command returns
	k := control.Command{Verb: control.Adopt, Call: callee, From: me.Known, Account: me.Account, Data: encode(own)}
	_, err := bh.config.Board.Do(bh.ctx, k)
	if err != nil {
		adopted(false)
	}
	return err
}

func (bh *bridgeHooks) adopt(state json.RawMessage) error {
	var st State
	if err := json.Unmarshal(state, &st); err != nil {
		return invalid(err)
	}
	return bh.line.Adopt(st)
}

func (bh *bridgeHooks) referByParent(data object) (status int) {
	answer, err := bh.askParent(bh.ctx, control.Referred, data)
	if err == nil {
		err = json.Unmarshal(answer, &status)
	}
	if err != nil {
		bh.client.reportIfFailed(fmt.Errorf("referHook: %w", err))
		return referFailed
	}
	return status
}

// serveCallee is the parent's side of askParent.
func (bh *bridgeHooks) serveCallee(ctx context.Context, k control.Command) (o control.Outcome, err error) {
	var data object
	if json.Unmarshal(k.Data, &data) != nil || data["parent_call_sid"] != string(bh.line.Call().Known) {
		return o, notNow("the requesting call was not dialled by this call")
	}
	switch v := bh.dial(); {
	case k.Verb == control.Referred && v.ReferHook.URL != "":
		o.Data = encode(bh.refer(ctx, v.ReferHook, data, bh.replaceVerbs))
	case k.Verb == control.AskHold && v.OnHoldHook.URL != "":
		if verbs := bh.askHold(ctx, v.OnHoldHook, data); len(verbs) > 0 {
			o.Data = encode(verbs)
		}
	default:
		err = notNow("the dial has ended")
	}
	return o, err
}

// askHold returns the verbs of an onHoldHook, or none if it has failed.
func (bh *bridgeHooks) askHold(ctx context.Context, hook verb.Hook, data object) []verb.Verb {
	verbs, err := bh.client.request(ctx, verbHook, hook, data)
	if err == nil {
		err = verb.Only(verbs, "in an onHoldHook", "say", "play", "pause")
	}
	if err == nil {
		return verbs
	}
	if ctx.Err() == nil {
		bh.client.reportIfFailed(err)
	}
	return nil
}

// PeerHolds starts or stops the onHoldHook, if there is one, because the other party has held or resumed the call. It does not block.
// parent is as for Referred.
func (s *Session) PeerHolds(on bool, parent DialHooks) {
	bh, me := s.bridgeHooks, s.line.Call()
	hook := bh.dial().OnHoldHook
	ask := func(ctx context.Context) []verb.Verb {
		holder := me.To
		if callee := bh.current().consumedVerb().Callee; callee != nil {
			holder = callee.To
		}
		return bh.askHold(ctx, hook, object{"hold_detail": object{"from": holder, "to": me.From}})
	}
	if parent.Hold {
		ask = func(ctx context.Context) []verb.Verb {
			answer, _ := bh.askParent(ctx, control.AskHold, object{"hold_detail": object{"from": me.From, "to": me.To}})
			verbs, _ := verb.Parse(answer) // without an answer the callee hears the node's music
			return verbs
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case on && bh.resume == nil && (parent.Hold || hook.URL != ""):
		ctx, resume := context.WithCancel(s.ctx)
		previous, quiet := bh.quiet, make(chan struct{})
		bh.resume, bh.quiet = resume, quiet
		s.spawn(func() {
			defer close(quiet)
			if previous != nil {
				<-previous
			}
			bh.whileHeld(ctx, ask)
		})
	case !on && bh.resume != nil:
		bh.resume()
		bh.resume = nil
	}
}

// whileHeld performs the hook's verbs again and again. Once it returns none, the caller hears the node's music.
func (bh *bridgeHooks) whileHeld(ctx context.Context, ask func(context.Context) []verb.Verb) {
	bh.line.MuteMusic(true)
	defer bh.line.MuteMusic(false)
	for ctx.Err() == nil {
		began := bh.now()
		verbs := ask(ctx)
		if len(verbs) == 0 {
			return
		}
		for ; len(verbs) > 0 && ctx.Err() == nil; verbs = verbs[1:] {
			if _, err := bh.perform(ctx, verbs[0]); err != nil && ctx.Err() == nil {
				bh.client.reportIfFailed(err)
				return
			}
		}
		bh.sleep(ctx, time.Second-bh.now().Sub(began))
	}
}
