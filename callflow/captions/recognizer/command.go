package recognizer

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

// maxWaiting utterances of one customer may wait for a process.
const maxWaiting = 16

// command is a local program that reads a WAV file from its standard input, and writes the text to its standard output.
type command struct {
	words []string
	turns *quota.Turns[store.CustomerID]
}

func newCommand(words []string) (command, error) {
	_, err := exec.LookPath(words[0])
	// Each process loads a model, so there are far fewer of them than sessions.
	processes := max(runtime.NumCPU(), 2)
	turns := quota.NewTurns[store.CustomerID](quota.Limits{Running: processes, RunningEach: processes / 2, WaitingEach: maxWaiting})
	return command{words, turns}, err
}

func (c command) recognize(ctx context.Context, audio *reader, r Request, report func(hypothesis)) error {
	pcm, err := audio.rest(ctx)
	if err != nil {
		return err
	}
	done, err := c.turns.Wait(ctx, r.Customer)
	if err != nil {
		return fmt.Errorf("wait for a free process: %w", err)
	}
	defer done()
	var args []string
	for _, word := range c.words[1:] {
		args = append(args, strings.ReplaceAll(word, "{language}", strings.ToLower(r.Language)))
	}
	var output boundedOutput
	process := exec.CommandContext(ctx, c.words[0], args...)
	process.Stdin, process.Stdout, process.WaitDelay = bytes.NewReader(soundfile.WAV(pcm, rate, true)), &output, time.Second
	if err = isolate.StartInBackground(process); err == nil {
		err = process.Wait()
	}
	if err != nil {
		return fmt.Errorf("run %s: %w", c.words[0], err)
	}
	report(hypothesis{text: string(output), final: true})
	return nil
}

// boundedOutput keeps the beginning of what is written to it.
type boundedOutput []byte

func (b *boundedOutput) Write(p []byte) (int, error) {
	*b = append(*b, p[:min(len(p), maxResponse-len(*b))]...)
	return len(p), nil
}
