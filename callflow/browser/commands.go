package browser

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

const (
	// A page may send commandBurst commands at once, and then one in each commandInterval.
	commandBurst    = 30
	commandInterval = 200 * time.Millisecond
	// maxPending commands of a page may wait for the focus.
	maxPending = 32
	// commandTimeout is how long a command is retried. It outlasts a failover.
	commandTimeout = 10 * time.Second
	// maxField bounds the fields of a request other than its text and its file, in bytes.
	maxField = 64
)

// request is the body of an INFO from the page, unless that is one of wordCommands.
type request struct {
	Do     string              `json:"do"`
	ID     store.ParticipantID `json:"id"`
	On     bool                `json:"on"`
	Number string              `json:"number"`
	Text   string              `json:"text"`

	File string `json:"file"` // the id of a file to download, or the receipt of one to post
	Size int64  `json:"size"` // of a file to upload

	Received []string        `json:"received"` // the ids of private messages
	History  json.RawMessage `json:"history"`  // a list of signedMessage

	Key    string `json:"key"`    // asks for an acknowledgement; see receipts
	Own    bool   `json:"own"`    // Do is one of wordCommands
	Dialog string `json:"dialog"` // the Call-ID of a page that unloads

	Soft   bool              `json:"soft"` // the participant can undo the mute
	Status conference.Status `json:"status"`

	Until time.Time `json:"until"` // the end of an extension

	Room       int     `json:"room"`  // the number of a breakout room; 0: the main room
	Rooms      int     `json:"rooms"` // how many there are to be
	Distribute bool    `json:"distribute"`
	Minutes    *uint16 `json:"minutes"`
	Language   string  `json:"language"`
}

// wordCommands concern the page's own participant.
var wordCommands = map[string]conference.Command{
	"mute":       {Verb: conference.Mute, On: true},
	"unmute":     {Verb: conference.Mute},
	"raise-hand": {Verb: conference.RaiseHand, On: true},
	"lower-hand": {Verb: conference.RaiseHand},
}

// moderatorVerbs are the requests that go to the roster, which authorizes them.
var moderatorVerbs = map[string]conference.Verb{
	"mute":      conference.Mute,
	"mute-all":  conference.MuteAll,
	"lower":     conference.LowerHands,
	"listener":  conference.SetRole,
	"moderator": conference.SetRole,
	"remove":    conference.Eject,
	"unban":     conference.Unban,
	"sharing":   conference.RestrictShare,
	"lock":      conference.Lock,
	"lobby":     conference.SetLobby,
	"admit":     conference.Admit,
	"deny":      conference.Deny,
	"record":    conference.Record,
	"captions":  conference.SetCaptions,
	"end":       conference.End,
}

// receive handles the body of an INFO.
func (p *page) receive(body string) {
	r, m := parseRequest(body), member.Of(p.call)
	own, isWord := wordCommands[r.Do]
	isWord = isWord && r.Own
	mutes := isWord && r.Do == "mute" // a microphone can always be closed
	switch {
	case r.Do == "unload":
		p.unload(r.Dialog)
	case r.Do == "received":
		p.confirmPrivate(r.Received)
	case r.Do == "status":
		p.status.fromPage = r.Status
	case isWord && m.Participant() == "": // the page sends it again when the caller has joined
	case p.repeats(r):
	case !mutes && !p.service.commandRate.Allow(p.call.Row.ID, p.call.Now()):
		p.finish(r, errRateLimited)
	case isWord:
		m.Do(own)
		p.finish(r, nil)
	case r.Do == "call":
		p.finish(r, p.dialOut(r))
	default:
		if err := p.execute(r); err != nil {
			p.finish(r, err)
		}
	}
}

// parseRequest returns a request without a verb for a malformed body.
func parseRequest(body string) (r request) {
	if _, isWord := wordCommands[body]; isWord {
		return request{Do: body, Own: true}
	}
	if json.Unmarshal([]byte(body), &r) != nil || len(r.Key) > maxField {
		return request{}
	}
	if max(len(r.Do), len(r.ID), len(r.Number), len(r.Language)) > maxField {
		return request{Key: r.Key}
	}
	return r
}

// execute queues a request for the focus. Unless it returns an error, page.finish follows.
func (p *page) execute(r request) error {
	verb, known := moderatorVerbs[r.Do]
	var role store.Role
	switch {
	case r.Do == "chat":
		return p.postChat(r)
	case r.Do == "private":
		return p.postPrivate(r)
	case r.Do == "react":
		return p.react(r)
	case r.Do == "history":
		return p.restoreHistory(r)
	case r.Do == "upload":
		return p.issueTicket(r, chatfiles.Upload)
	case r.Do == "download":
		return p.issueTicket(r, chatfiles.Download)
	case r.Do == "stay":
		return p.submit(r, conference.Command{Verb: conference.Stay})
	case placementVerbs[r.Do] != "":
		return p.place(r)
	case r.Do == "extend":
		return p.extend(r)
	case !known:
		return errInvalid
	case member.Of(p.call).Policy().Keys != conference.KeysMenu: // the roster would take it for an application's command
		return roster.ErrForbidden
	case verb == conference.RestrictShare && r.On && !p.service.config.Focus.RestrictsGuests():
		return conference.ErrOldNode
	case verb == conference.Unban:
		return p.submit(r, conference.Command{Verb: verb, To: r.ID})
	case verb == conference.Record && !r.On:
		verb = conference.StopRecording
	case r.Do == "moderator":
		role = store.RoleModerator
	case verb == conference.SetRole && r.On:
		role = store.RoleListenOnly
	case verb == conference.SetRole:
		role = store.RoleSpeaker
	}
	return p.submit(r, conference.Command{Verb: verb, Participant: r.ID, On: r.On, Soft: r.Soft, Role: role})
}

// submit enqueues the command of a request, and reports its outcome to the page.
func (p *page) submit(r request, k conference.Command) error {
	return p.enqueue(k, func(err error) { p.finish(r, err) })
}

// commandQueue has a page's commands for the focus. They are sent one at a time, to keep their order.
type commandQueue struct {
	pending []pendingCommand
	sending bool
}

type pendingCommand struct {
	conference.Command
	deadline time.Time
	done     func(error) // runs on the call's turn
}

func (q *commandQueue) finishFirst(err error) {
	done := q.pending[0].done
	q.pending = slices.Delete(q.pending, 0, 1)
	done(err)
}

func (p *page) enqueue(k conference.Command, done func(error)) error {
	if len(p.commands.pending) == maxPending {
		return errRateLimited
	}
	p.commands.pending = append(p.commands.pending, pendingCommand{k, p.call.Now().Add(commandTimeout), done})
	p.sendCommands()
	return nil
}

// sendCommands sends commands until one gets no answer. The next tick retries it, at whichever node is the focus by then.
func (p *page) sendCommands() {
	c, m, q := p.call, member.Of(p.call), &p.commands
	if q.sending {
		return
	}
	for len(q.pending) > 0 && c.Now().After(q.pending[0].deadline) {
		q.finishFirst(errUnavailable)
	}
	if len(q.pending) == 0 || m.Participant() == "" {
		return
	}
	q.sending = true
	send := m.Prepare(q.pending[0].Command)
	c.Node.Tasks.Notify(func(ctx context.Context) {
		err := send(ctx)
		c.Do(func() {
			q.sending = false
			if err == nil || conference.Refuses(err) {
				q.finishFirst(err)
				p.sendCommands()
			}
		})
	})
}
