package chatfiles

import (
	"context"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	checkInterval = time.Second
	// maxRetryInterval is well below keepUnwanted, because the attempts keep the other nodes' copies.
	maxRetryInterval = 30 * time.Second
	// maxCopying files are copied at once.
	maxCopying = 8
	// A stopping node serves its copies until none has been wanted for lingerIdle, and for at most maxLinger.
	lingerIdle, maxLinger = 4 * time.Second, 10 * time.Second
)

// Run keeps a copy of each file that wanted lists, until ctx is done. Stop it after the calls, and before the RPC server.
func (s *Service) Run(ctx context.Context, wanted func() []File) error {
	limits := quota.Limits{Running: maxCopying, RunningEach: maxCopying / Shares, WaitingEach: textlog.MaxFiles}
	c := copier{service: s, turns: quota.NewTurns[store.CustomerID](limits), fetches: map[string]*fetch{}}
	for range pacing.Ticks(ctx, pacing.Aligned(s.config.Clock), checkInterval) {
		c.keep(ctx, wanted())
		s.disk.deleteUnwanted(keepUnwanted)
	}
	c.running.Wait()
	s.linger()
	s.disk.deleteUnwanted(0)
	return nil
}

// linger lets the nodes that have taken this node's pages copy their files.
func (s *Service) linger() {
	clock := s.config.Clock
	for start := clock.Now(); s.config.Peers != nil && s.disk.wantedWithin(lingerIdle) && clock.Since(start) < maxLinger; {
		clock.Sleep(checkInterval)
	}
}

// copier fetches the files that this node lacks.
type copier struct {
	service *Service
	turns   *quota.Turns[store.CustomerID]
	fetches map[string]*fetch
	running sync.WaitGroup
}

// fetch is the state of the attempts to copy one file.
type fetch struct {
	first, next time.Time
	active      atomic.Bool
}

func (c *copier) keep(ctx context.Context, wanted []File) {
	s, now := c.service, c.service.config.Clock.Now()
	for _, file := range wanted {
		f := c.fetches[file.ID]
		if f != nil && f.active.Load() {
			continue
		}
		held := s.disk.want(file.ID) != nil
		if held || s.config.Peers == nil || s.off() || f != nil && now.Before(f.next) {
			continue
		}
		if f == nil {
			f = &fetch{first: now}
			c.fetches[file.ID] = f
		}
		f.next = now.Add(min(now.Sub(f.first), maxRetryInterval))
		f.active.Store(true)
		c.running.Go(func() {
			defer f.active.Store(false)
			if err := c.copy(ctx, file); err != nil {
				s.config.Logger.Debug("copying a file of a chat failed; retrying", "conference", file.Conference, "error", err)
			}
		})
	}
	maps.DeleteFunc(c.fetches, func(_ string, f *fetch) bool { return !f.active.Load() && now.Sub(f.next) > maxRetryInterval })
}

func (c *copier) copy(ctx context.Context, f File) error {
	ctx, cancel := context.WithTimeout(ctx, TransferTimeout)
	defer cancel()
	content, found := c.service.config.Peers.Open(ctx, f.ID)
	if !found {
		return ErrNotFound
	}
	waiting, stop := context.WithTimeout(ctx, maxRetryInterval)
	defer stop()
	done, err := c.turns.Wait(waiting, f.Customer)
	if err != nil {
		return err
	}
	defer done()
	return c.service.disk.add(f, content)
}
