package jambonz

import (
	"context"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

func (l controlledCall) Overlay(ctx context.Context, sound mixer.Sound, loop bool, gain verb.Decibels) error {
	over, tag := make(chan struct{}), 0
	err := l.ifAudible(func() error {
		tag = l.call.Audio.NewTag()
		l.overlays[tag] = over
		l.call.Audio.Overlay(tag, sound, loop, float64(gain))
		return nil
	})
	if err != nil {
		return err
	}
	select {
	case <-over:
		return nil
	case <-ctx.Done():
	}
	return l.inTurn(func() error {
		delete(l.overlays, tag)
		l.call.Audio.StopOverlay(tag)
		return nil
	})
}

func (l controlledCall) MuteMusic(on bool) { l.ifActive(func() { l.call.Audio.MuteMusic(on) }) }
