package conferencing

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus/spokenname"
	"github.com/conclave-voice/conclave/callflow/ivr"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// Saved is the share of a dial-in in its call's checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Guesser *screening.Guesser `json:"Guesser,omitempty"` // until the room is known
}

// dialIn is the call.App of an inbound call.
type dialIn struct {
	ivr.Menu
	app     *Application
	call    *call.Call
	member  *member.Member
	code    *dialogue.Dialogue // nil unless the caller is asked for an access code
	nameTag int
}

func (a *Application) newDialIn(c *call.Call) *dialIn {
	d := &dialIn{app: a, call: c, member: member.Of(c), nameTag: c.Audio.NewTag()}
	d.Menu = ivr.NewMenu(c, d.perform)
	return d
}

func (d *dialIn) Save() any {
	if d.member.Room().ID != "" {
		return nil
	}
	return Saved{&d.call.Party.Guesser}
}

func (d *dialIn) Start() {
	c := d.call
	c.Audio.Fetch(c.Target.CustomerID)
	switch offered := d.languages(); {
	case len(offered) > 1:
		d.Run(dialogue.NewLanguages(offered))
	case c.Target.RoomID == "":
		d.code = dialogue.New(d.app.menu)
		d.Run(d.code)
	default:
		d.joinRoomOfNumber()
	}
}

func (d *dialIn) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Played:
		if e.Tag == d.nameTag {
			d.call.Audio.Record(d.app.menu.NameTime)
		}
	case call.Recorded:
		if d.Running() && d.code != nil {
			d.member.Options.Name = spokenname.Trim(e.Samples, e.Rate)
			d.Do(d.code.Named())
		}
	case call.Completed:
		d.callBackIfLost()
	}
	return d.Menu.Handle(e)
}

func (d *dialIn) perform(e dialogue.Effect) {
	switch e.Kind {
	case dialogue.Offer:
		d.offer(e.Languages)
	case dialogue.Speak:
		d.choose(e.Languages, e.Code)
	case dialogue.Lookup:
		d.lookUp(e.Code)
	case dialogue.RecordName:
		d.call.Audio.Say(d.nameTag, e.Prompts...)
	case dialogue.StopRecord:
		d.call.Audio.StopRecording()
	case dialogue.Join:
		d.Stop()
		d.code = nil // a caller stays for long, and the dialogue is not needed again
		d.member.Join()
	}
}

// languages returns the number's languages that have a prompt to offer them. The others keep their digits.
func (d *dialIn) languages() (offered []dialogue.Language) {
	for i, tag := range d.call.Target.Languages {
		if d.call.Audio.Library().Speaks(tag, prompt.ChooseLanguage) {
			offered = append(offered, dialogue.Language{Key: '1' + byte(i), Tag: tag})
		}
	}
	return offered
}

// offer announces each language in that language.
func (d *dialIn) offer(languages []dialogue.Language) {
	library := d.call.Audio.Library()
	var sounds []mixer.Sound
	for _, l := range languages {
		for _, id := range append([]prompt.ID{prompt.ChooseLanguage}, library.Keys(string(l.Key))...) {
			sounds = append(sounds, library.Recording(l.Tag, id))
		}
		sounds = append(sounds, mixer.Pause(call.PromptGap))
	}
	d.Play(sounds...)
}

// choose continues in the chosen language, if any. digit may be the beginning of the access code.
func (d *dialIn) choose(chosen []dialogue.Language, digit string) {
	c := d.call
	c.Target.Languages = nil // nobody is asked twice, even after a failover
	if len(chosen) > 0 {
		c.Target.Chosen = chosen[0].Tag
		c.Step("language", call.OK, c.Target.Chosen)
	}
	d.Stop()
	d.Start()
	if digit != "" && d.Running() {
		d.Do(d.code.Digit(c.Now(), digit[0]))
	}
}

func (d *dialIn) lookUp(code string) {
	c := d.call
	if !d.app.codes.Throttle(c, c.Target.CodeSpace) {
		return // the node stops, and the next one asks again
	}
	match, found, err := d.app.codes.Find(c, c.Target.CodeSpace, code, "")
	switch {
	case err != nil:
		c.Log().Error("access code lookup failed", "error", err)
		c.Step("code", call.Failed, "the database is unavailable")
		c.Release(store.CauseError, prompt.ServiceError)
	case !found:
		d.Do(d.code.NotFound(c.Now()))
	default:
		if d.open(&match.Room, match.Role) {
			d.Do(d.code.Found(c.Now(), match.Room.EntrySound == store.SoundName))
		}
	}
}

func (d *dialIn) joinRoomOfNumber() {
	c := d.call
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	room, err := d.app.codes.Catalogue.Room(ctx, store.Scope{}, c.Target.RoomID)
	if err != nil {
		c.Log().Error("reading the room of the access number failed", "error", err)
		c.Release(store.CauseError, prompt.ServiceError)
		return
	}
	if d.open(&room, cmp.Or(c.Party.Role, room.GuestRole)) {
		d.member.Join()
	}
}

// open sets the caller's room, and reports whether it is open to the caller. Otherwise it announces the next conference and
// releases the call.
func (d *dialIn) open(room *store.Room, role store.Role) bool {
	c := d.call
	c.Row.CustomerID = room.CustomerID
	d.member.SetRoom(&conference.Spec{Room: *room}, role)
	c.Audio.Fetch(room.CustomerID)
	if _, open := d.app.focus.Opening(room, role); open {
		return true
	}
	now := c.Now()
	next, more := room.Schedule.Next(now)
	if !more {
		c.Step("schedule", call.Refused, "all conferences are over")
		c.Release(store.CauseClosed, prompt.ConferenceEnded)
		return false
	}
	c.Step("schedule", call.Refused, "the next conference begins at "+next.Start.UTC().Format(time.RFC3339))
	zone, err := schedule.ZoneNamed(room.Schedule.Zone)
	if err != nil { // Next has found the zone
		zone = time.UTC
	}
	begins := c.Audio.Library().Begins(c.Audio.Language(), now, next.Start.In(zone))
	c.Release(store.CauseClosed, slices.Concat([]prompt.ID{prompt.NotBegun}, begins, []prompt.ID{prompt.Goodbye})...)
	return false
}

func (d *dialIn) callBackIfLost() {
	c := d.call
	switch from := c.Node.Country.Read(c.Row.From); {
	case !wantsCallBack(c) || !from.Known():
	case !c.Party.Asserted:
		c.Step("call-back", call.Refused, call.ErrNotAsserted.Error())
	default:
		d.app.callBack(c, from.String())
	}
}
