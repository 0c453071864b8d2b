package audiostream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// A message waits for a turn before it is decoded, unless it is a plain frame of audio: binary, or Twilio's up to mediumMessage.
	// One above largeMessage waits before its rest is read.
	mediumMessage, largeMessage = 8 << 10, 1 << 20
	// A node buffers so many bytes of audio that applications have sent ahead, and so many for one customer.
	nodeBuffer, customerBuffer = 512 << 20, 128 << 20
)

// Intake shares a node's work and memory for incoming audio between customers. A node has one.
type Intake struct {
	workers       *isolate.Workers
	medium, large *quota.Turns[store.CustomerID]
	buffers       *quota.Pool[store.CustomerID]
}

// NewIntake returns one that decodes long sounds by these workers. processor is the part of the node's processors
// for one customer's medium messages, and again for its large ones.
func NewIntake(workers *isolate.Workers, processor quota.ProcessorShare) *Intake {
	const streams = 1 << 20 // each has one message waiting at most, and the number of connections bounds them
	return &Intake{workers: workers, buffers: quota.NewPool[store.CustomerID](nodeBuffer, customerBuffer),
		medium: quota.NewTurns[store.CustomerID](quota.Limits{Running: 2, RunningEach: 1, WaitingEach: streams, Processor: processor}),
		large:  quota.NewTurns[store.CustomerID](quota.Limits{Running: 8, RunningEach: 1, WaitingEach: streams, Processor: processor})}
}

// Share is one customer's part of an Intake.
type Share struct {
	intake   *Intake
	customer store.CustomerID
}

// For returns a customer's share.
func (in *Intake) For(customer store.CustomerID) Share { return Share{in, customer} }

// reserve takes buffer space.
func (s Share) reserve(bytes int) (release func(), err error) {
	switch release, err = s.intake.buffers.Take(s.customer, bytes); {
	case errors.Is(err, quota.ErrShare):
		return nil, fmt.Errorf("this customer's streams have reached the limit of %d MiB of buffered audio", customerBuffer>>20)
	case err != nil:
		return nil, fmt.Errorf("this node has reached the limit of %d MiB of buffered audio", nodeBuffer>>20)
	}
	return release, nil
}

// A stream is read at paceRate bytes a second, five times what its audio needs, after a burst. Each message counts as leastMessage or more.
const paceRate, paceBurst, leastMessage = 512 << 10, 4 << 20, 512

// pace slows down the reading of a stream; TCP then slows down the application. The zero value has the whole burst.
type pace struct{ paid time.Time } // when the messages so far will have been paid off

// delay counts a message, and returns how long the next one has to wait.
func (p *pace) delay(bytes int, now time.Time) time.Duration {
	if p.paid.Before(now) {
		p.paid = now
	}
	p.paid = p.paid.Add(time.Duration(max(bytes, leastMessage)) * time.Second / paceRate)
	return p.paid.Sub(now) - paceBurst*time.Second/paceRate
}

// receive reads the next message of the application and carries it out, in the customer's turn.
// size is that of the message or of its decoded audio, whichever is larger.
func (s *Stream) receive(ctx context.Context) (size int, err error) {
	var done func()
	defer func() {
		if done != nil {
			done()
		}
	}()
	bytes, text, err := s.conn.ReadGated(largeMessage, func() (err error) {
		done, err = s.share.intake.large.Wait(ctx, s.share.customer)
		return err
	})
	if err == nil && done == nil && text && (len(bytes) > mediumMessage || s.want.Format != "twilio") {
		done, err = s.share.intake.medium.Wait(ctx, s.share.customer)
	}
	if err != nil {
		return 0, err
	}
	before := s.back.added
	err = s.format.take(ctx, message{bytes, text})
	return max(len(bytes), 2*(s.back.added-before)), err
}
