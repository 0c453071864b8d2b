package program

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// maxTracks tracks of a call may play at once, with maxQueued sounds each.
const maxTracks, maxQueued = 4, 16

// dubs implements the verb dub. A track exists only while it has something to play.
type dubs struct {
	*core
	client *client
	ivr    *ivr
	tracks map[string]*track // by name; guarded by core.mu
}

// track plays its sounds in order, from a goroutine of its own. core.mu guards it.
type track struct {
	queue []verb.Dub         // the first one plays
	skip  context.CancelFunc // ends that one
}

func (ds *dubs) dub(v verb.Dub) error {
	if err := ds.line.Answer(); err != nil {
		return err
	}
	v, err := absoluteDub(ds.client, v)
	if err == nil {
		ds.change(func(*State) { err = ds.apply(v) })
	}
	if err != nil {
		return verbError{fmt.Errorf("dub: %w", err)}
	}
	return nil
}

// absoluteDub resolves the URL, because the session that plays it may have no application.
func absoluteDub(cl *client, v verb.Dub) (verb.Dub, error) {
	if v.Play == "" || v.Stops() {
		return v, nil
	}
	address, err := cl.mediaURL(v.Play, "http")
	if err == nil {
		v.Play = address.String()
	}
	return v, err
}

// calleeTracks returns the state with which the callee of a dial plays its tracks, or nil.
func (dl *dialer) calleeTracks(v *verb.Dial) *State {
	st := State{Voice: dl.current().Voice}
	for _, dub := range v.Dubs {
		if dub, err := absoluteDub(dl.client, dub); err != nil {
			dl.client.reportIfFailed(fmt.Errorf("dub: %w", err))
		} else {
			st.Tracks = append(st.Tracks, dub)
		}
	}
	if len(st.Tracks) == 0 && v.OnHoldHook.URL == "" { // that hook needs the voice
		return nil
	}
	return &st
}

func dubCommand(properties object) (control.Command, error) {
	delete(properties, "verb")
	v, err := verb.Of("dub", properties)
	return control.Command{Verb: control.Dub, Verbs: []verb.Verb{v}}, err
}

func (ds *dubs) command(verbs []verb.Verb) error {
	if len(verbs) != 1 || verbs[0].Name != "dub" {
		return invalid(errors.New("it needs the verb dub"))
	}
	if err := ds.line.CheckRoutable(); err != nil {
		return err
	}
	return ds.dub(*verbs[0].Does.(*verb.Dub))
}

// restore starts the tracks of another session. The lock is held.
func (ds *dubs) restore(tracks []verb.Dub) {
	for _, v := range tracks {
		if err := ds.apply(v); err != nil {
			ds.spawn(func() { ds.client.reportIfFailed(fmt.Errorf("dub: %w", err)) })
		}
	}
}

// apply executes an action. A new sound waits for the earlier ones, and ends one that loops. The lock is held.
func (ds *dubs) apply(v verb.Dub) error {
	t := ds.tracks[v.Track]
	switch {
	case v.Stops():
		delete(ds.tracks, v.Track)
		if t != nil {
			t.queue = nil
			t.skip()
		}
	case v.Play == "" && v.Say == nil:
	case t == nil && len(ds.tracks) == maxTracks:
		return notNow("%d tracks are playing already", maxTracks)
	case t == nil:
		t = &track{queue: []verb.Dub{v}, skip: func() {}}
		ds.tracks[v.Track] = t
		ds.spawn(func() { ds.run(v.Track, t) })
	case len(t.queue) == maxQueued:
		return notNow("%d sounds are queued on the track already", maxQueued)
	default:
		if t.queue = append(t.queue, v); t.queue[0].Loop {
			t.skip()
		}
	}
	return nil
}

// looping returns the sounds to start again after a failover. The lock is held.
func (ds *dubs) looping() (list []verb.Dub) {
	for _, name := range slices.Sorted(maps.Keys(ds.tracks)) {
		if queue := ds.tracks[name].queue; queue[len(queue)-1].Loop {
			list = append(list, queue[len(queue)-1])
		}
	}
	return list
}

func (ds *dubs) run(name string, t *track) {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	for len(t.queue) > 0 && ds.ctx.Err() == nil {
		if v := t.queue[0]; !v.Loop || len(t.queue) == 1 {
			ctx, skip := context.WithCancel(ds.ctx)
			t.skip = skip
			ds.unlocked(func() { ds.play(ctx, v) })
			skip()
		}
		t.queue = t.queue[min(1, len(t.queue)):]
	}
	if ds.tracks[name] == t {
		delete(ds.tracks, name)
	}
}

// unlocked releases the lock while f runs.
func (ds *dubs) unlocked(f func()) {
	ds.mu.Unlock()
	defer ds.mu.Lock()
	f()
}

func (ds *dubs) play(ctx context.Context, v verb.Dub) {
	list := ds.ivr.playlist()
	defer list.Close()
	var sound mixer.Sound
	var err error
	if v.Play != "" {
		sound, err = ds.ivr.file(ctx, list, v.Play)
	} else {
		sound, err = ds.ivr.speech(ctx, list, &verb.Say{Text: v.Say.Text, Voice: v.Say.Voice})
	}
	if err == nil && ctx.Err() == nil {
		err = ds.line.Overlay(ctx, sound, v.Loop, v.Gain)
	}
	if err != nil && ctx.Err() == nil {
		ds.client.reportIfFailed(fmt.Errorf("dub: %w", err))
	}
}
