package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

// voiceMail implements the verb voicemail.
type voiceMail struct {
	*core
	client      *client
	flow        *flow
	ivr         *ivr
	streams     *streams
	conferences *conferences
}

// record lets the caller speak in a recorded room, so that the message appears among the customer's recordings.
func (vm *voiceMail) record(ctx context.Context, v *verb.VoiceMail) ([]verb.Verb, error) {
	if err := vm.line.Answer(); err != nil {
		return nil, err
	}
	me := vm.line.Call()
	room := control.RoomOf(me.Customer, me.Account, "", me.Node.Site)
	room.Name = fmt.Sprintf("Voice mail from %s to %s", me.From, me.To)
	room.Recording = store.RecordingSettings{Mode: store.RecordAlways, Silent: true}
	vm.change(func(st *State) { st.Until = vm.now().Add(v.Longest.Duration()) })
	vm.flow.consume(v.ActionHook, nil)
	seat, err := vm.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, err
	}
	if !seat.await(ctx, seat.In) {
		vm.line.Leave()
		return nil, fmt.Errorf("voicemail: recording failed: %s", seat.Cause)
	}
	_ = vm.line.Play(ctx, vm.line.Prompt(prompt.ToneBeep)) // remain finds out if the call has ended
	length := vm.collect(ctx, v, seat, vm.now().Add(v.Longest.Duration()))
	return vm.client.actionHook(ctx, v.ActionHook, object{"duration": int(length.Seconds())})
}

// collect delivers what the caller says at this node. So a call that moves leaves its message in two parts.
func (vm *voiceMail) collect(ctx context.Context, v *verb.VoiceMail, seat *Seat, until time.Time) time.Duration {
	me := vm.line.Call()
	speaking, _, release := vm.streams.takeWire(ctx)
	speaking, stop := context.WithCancel(speaking)
	finished := vm.ivr.finishOn(speaking, v.FinishOnKey, stop)
	message := &messageBuffer{}
	vm.client.reportIfFailed(vm.line.Wire(message))
	vm.conferences.remain(speaking, seat, until)
	release()
	stop()
	<-finished
	said := message.take()
	length := time.Duration(len(said)) * time.Second / prompt.Narrowband
	if length >= time.Second {
		sending, cancel := vm.withTimeout(context.Background(), hookTimeout)
		defer cancel()
		var failed error
		if v.Mailbox != "" {
			failed = vm.config.Deposit(sending, me, v.Mailbox, said)
		}
		if v.Mail != "" {
			failed = errors.Join(failed, vm.line.Mail(sending, v.Mail, soundfile.WAV(said, prompt.Narrowband, true)))
		}
		if failed != nil {
			vm.client.report(fmt.Errorf("voicemail: %w", failed))
		}
	}
	return length
}

// messageBuffer is a mixer.Wire that collects the caller's audio.
type messageBuffer struct {
	mu     sync.Mutex
	frames [][]int16
}

func (*messageBuffer) Form() (out, back int, voices bool) {
	return prompt.Narrowband, prompt.Narrowband, false
}
func (*messageBuffer) Pull([]int16) bool     { return false }
func (*messageBuffer) Voice(string, []int16) {}

func (t *messageBuffer) Push(said, _ []int16) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.frames = append(t.frames, slices.Clone(said))
}

func (t *messageBuffer) take() []int16 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Concat(t.frames...)
}
