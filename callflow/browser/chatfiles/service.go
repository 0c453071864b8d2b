package chatfiles

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// TransferTimeout bounds an upload, a download, or a copy between nodes.
	TransferTimeout = 15 * time.Minute
	// Shares is the number of customers that it takes to use up a node's space or transfers.
	Shares = 4

	maxTransfers, maxTransfersOfCall = 512, 4
	// A call may begin transferBurst transfers at once, and then one in each transferInterval.
	transferBurst    = 20
	transferInterval = time.Second
	focusTimeout     = 3 * time.Second
)

// The refusals. Participants may read them.
var (
	ErrOff      = errors.New("files cannot be shared here")
	ErrSize     = errors.New("the file is empty or too large")
	ErrNoSpace  = errors.New("there is no space for more files; try again later")
	ErrTicket   = errors.New("the ticket is invalid or has expired, or its holder is not in the meeting")
	ErrBusy     = errors.New("too many transfers; try again in a few seconds")
	ErrNotFound = errors.New("the file is not available")
)

// Peers are the other nodes.
type Peers interface {
	// Serve lets them read this node's copies.
	Serve(open func(id string) (io.ReadSeekCloser, error))
	// Open reads any node's copy, while ctx lasts.
	Open(ctx context.Context, id string) (_ io.Reader, found bool)
}

// Config is what a Service depends on. Sizes are in bytes.
type Config struct {
	MaxSize int64 // of a file; 0 turns sharing off
	Space   int64 // for all files at this node
	MinFree int64 // on the disk of Dir
	Dir     string
	Keys    weblink.Keys
	Peers   Peers // nil for a single node
	// Running queries a focus.
	Running func(context.Context, store.Place, conference.Query) []conference.Running
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Service has the shared files of a node. Any goroutine may use it.
type Service struct {
	config Config
	disk   *disk

	transfers     *quota.Pool[store.CustomerID]
	callTransfers *quota.Pool[store.CallID]
	rate          *quota.RateLimiter[store.CallID]
}

// New returns a service without files. Call Run.
func New(c Config) *Service {
	s := &Service{
		config: c, disk: newDisk(c),
		transfers:     quota.NewPool[store.CustomerID](maxTransfers, maxTransfers/Shares),
		callTransfers: quota.NewPool[store.CallID](maxTransfers, maxTransfersOfCall),
		rate:          quota.NewRateLimiter[store.CallID](transferInterval, transferBurst),
	}
	if c.Peers != nil {
		c.Peers.Serve(s.disk.open)
	}
	return s
}

func (s *Service) off() bool { return s.config.MaxSize == 0 }

// MaxSize is that of a new file, or 0 if sharing is off.
func (s *Service) MaxSize() int64 { return s.config.MaxSize }

// Used returns the bytes that count against Config.Space.
func (s *Service) Used() int64 { return int64(s.disk.customers.Used()) * unit }

// Check returns the refusal that an upload to this node would meet now, or its post to a chat with some files.
func (s *Service) Check(f File, posted ...textlog.Message) error {
	switch limit := s.MaxSize(); {
	case limit == 0:
		return ErrOff
	case f.Size <= 0 || f.Size > limit:
		return ErrSize
	case !textlog.Fits(posted, f.message()): // the focus decides, but only after the upload
		return textlog.ErrFilesFull
	}
	release, err := s.disk.reserve(f)
	if err == nil {
		release()
	}
	return err
}

// Begin admits a transfer if the ticket's holder is still in the meeting. Call end after it.
func (s *Service) Begin(ctx context.Context, p Purpose, token string) (t Ticket, end func(), err error) {
	t, err = s.Verify(p, token)
	if err != nil {
		return t, nil, err
	}
	if !s.rate.Allow(t.Call, s.config.Clock.Now()) {
		return t, nil, ErrBusy
	}
	ctx, cancel := context.WithTimeout(ctx, focusTimeout)
	defer cancel()
	if len(s.config.Running(ctx, t.Focus, conference.Query{Conference: t.Conference, Participant: t.Participant})) == 0 {
		return t, nil, ErrTicket
	}
	end, err = quota.TakeAll(s.transfers.One(t.Customer), s.callTransfers.One(t.Call))
	if err != nil {
		return t, nil, ErrBusy
	}
	return t, end, nil
}

// Store takes an upload. Each one gets a new id, so that a repeated ticket cannot change a file.
func (s *Service) Store(t Ticket, content io.Reader) (receipt string, err error) {
	t.ID = rand.Text()
	if err := s.disk.add(t.File, content); err != nil {
		return "", err
	}
	return s.Sign(Receipt, t)
}

// Open reads a file here or at another node, while ctx lasts.
func (s *Service) Open(ctx context.Context, id string) (io.Reader, error) {
	if content, err := s.disk.open(id); err == nil {
		return content, nil
	}
	if s.config.Peers != nil {
		if content, found := s.config.Peers.Open(ctx, id); found {
			return content, nil
		}
	}
	return nil, ErrNotFound
}
