package film

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/store"
)

const (
	maxLength  = 24 * time.Hour
	rpcTimeout = 3 * time.Second
	// finishTime is how long after a recording's end its segments are waited for. One that is still open then has lost its node.
	finishTime = 10 * time.Second
)

// ErrNotReady is returned for the file of a film that has not been made.
var ErrNotReady = errors.New("the recording's film is not ready; request it, and wait for the state ready")

// State is the progress of a film.
type State string

const (
	Unavailable State = "unavailable" // it cannot be made
	Absent      State = "absent"      // nobody has requested it
	Failed      State = "failed"
	Waiting     State = "waiting"
	Making      State = "making"
	Ready       State = "ready"
)

// precedence orders the answers of nodes; the last one wins.
var precedence = []State{Unavailable, Absent, Failed, Waiting, Making, Ready}

// Status describes a film.
type Status struct {
	State   State  `json:"State"`
	Percent int    `json:"Percent,omitempty"`
	Size    int64  `json:"Size,omitempty"`
	Detail  string `json:"Detail,omitempty"` // why it is unavailable or has failed
}

// Request queries a node for a film.
type Request struct {
	Key
	Customer store.CustomerID `json:"Customer"`
	Folder   string           `json:"Folder"` // of one of its segments: a user who may read that may read the film
	Start    bool             `json:"Start,omitempty"`
}

// Peers reaches the Makers of the other live nodes.
type Peers interface {
	Others() []store.Place
	Answer(ctx context.Context, node store.Place, r Request) (Status, error)
	Open(ctx context.Context, node store.Place, r Request) (io.ReadSeekCloser, error)
}

// Service offers the films of all nodes.
type Service struct {
	Self  store.Place
	Maker *Maker
	Peers Peers // nil: the node has no cluster
}

// answer is a film's status at one node.
type answer struct {
	Status
	node store.Place
}

func (s Source) request(start bool) Request {
	return Request{Key: s.Key, Customer: s.Recording.CustomerID, Folder: s.parts[0].Path, Start: start}
}

// Status returns that of a film.
func (s Service) Status(ctx context.Context, source Source) Status { return s.find(ctx, source).Status }

// Start has a film made, unless a node has it or works on it. Repeat it until the film is ready: a node's queue ends with the node.
func (s Service) Start(ctx context.Context, source Source) (Status, error) {
	switch found := s.find(ctx, source); {
	case found.State != Absent:
		return found.Status, nil
	case found.node == s.Self:
		return s.Maker.Answer(ctx, source.request(true)), nil
	default:
		return s.Peers.Answer(ctx, found.node, source.request(true))
	}
}

// Open opens a film at the node that has it, or returns ErrNotReady. The file is valid until ctx is done.
func (s Service) Open(ctx context.Context, source Source) (io.ReadSeekCloser, error) {
	switch found := s.find(ctx, source); {
	case found.State != Ready:
		return nil, ErrNotReady
	case found.node == s.Self:
		return s.Maker.Open(source.Key)
	default:
		return s.Peers.Open(ctx, found.node, source.request(false))
	}
}

// find returns the node that is furthest with a film. Among equals, all nodes choose the same one.
func (s Service) find(ctx context.Context, source Source) answer {
	unavailable := func(why string) answer { return answer{Status: Status{State: Unavailable, Detail: why}} }
	switch stopped := source.Recording.StoppedAt; {
	case stopped.IsZero():
		return unavailable("the recording is still running")
	case source.Unfinished > 0 && s.Maker.config.Clock.Since(stopped) < finishTime:
		return answer{Status: Status{State: Waiting}}
	case len(source.parts) == 0:
		return unavailable("the recording has no finished segment")
	case source.length > maxLength:
		return unavailable("the recording is longer than 24 hours")
	}
	answers := []answer{{s.Maker.Answer(ctx, source.request(false)), s.Self}}
	if answers[0].State != Ready && s.Peers != nil {
		answers = append(answers, s.askOthers(ctx, source.request(false))...)
	}
	score := func(a answer) uint64 {
		score := rendezvous.Score(string(source.Recording.ID), a.node.Node) >> 1
		if a.node.Site == source.parts[0].Place.Site { // its files need not cross the WAN
			score |= 1 << 63
		}
		return score
	}
	return slices.MaxFunc(answers, func(a, b answer) int {
		return cmp.Or(slices.Index(precedence, a.State)-slices.Index(precedence, b.State), cmp.Compare(score(a), score(b)))
	})
}

// askOthers ends as soon as one node has the film. A node that fails to answer, as one of an older release does, has no state.
func (s Service) askOthers(ctx context.Context, r Request) []answer {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	return fanout.All(s.Peers.Others(), func(node store.Place) answer {
		status, _ := s.Peers.Answer(ctx, node, r)
		if status.State == Ready {
			cancel()
		}
		return answer{status, node}
	})
}
