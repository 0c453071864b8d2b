package sounds

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

const (
	maxFile = 32 << 20 // bytes
	// smallFile holds a minute of speech.
	smallFile = 3 << 20
	longest   = 10 * time.Minute
	// getTime bounds waiting for a turn and fetching a file, or having a text spoken. loadTime bounds that with its conversion.
	getTime, loadTime = 15 * time.Second, time.Minute
	// fileTime is how long a file is taken to stay the same.
	fileTime = 5 * time.Minute
	// maxWaiting sounds of one customer may wait for a turn.
	maxWaiting = 1000
)

var (
	errTooLarge = fmt.Errorf("it is larger than the limit of %d MiB", maxFile>>20)
	errSlow     = fmt.Errorf("download timeout after %v", getTime)
	errBusy     = errors.New("too many of this customer's sounds are being synthesized or downloaded at once")
)

// Config is what a Library needs.
type Config struct {
	// Client fetches files. Customers choose their addresses, so it must refuse those that are not theirs to ask.
	Client  *http.Client
	Speech  Speech
	Workers *isolate.Workers
	// ProcessorShare is the part of the node's processors for getting one customer's sounds.
	ProcessorShare quota.ProcessorShare
	Clock          clockwork.Clock
	Logger         hclog.Logger
}

// Library has sounds. It is safe for concurrent use.
type Library struct {
	config  Config
	loading flights
	// A sound has one of the turns until it is decoded, so that a customer's slow server holds up no other customer.
	// A large file needs one of largeTurns too, which bounds the memory for files.
	turns, largeTurns *quota.Turns[store.CustomerID]
	cache             *cache
	playing           *playing
}

// New makes an empty one.
func New(c Config) *Library {
	return &Library{config: c, loading: flights{byKey: map[string]*flight{}}, cache: newCache(), playing: newPlaying(),
		turns: quota.NewTurns[store.CustomerID](quota.Limits{
			Running: 32, RunningEach: 4, WaitingEach: maxWaiting, Processor: c.ProcessorShare}),
		largeTurns: quota.NewTurns[store.CustomerID](quota.Limits{Running: 4, RunningEach: 1, WaitingEach: maxWaiting})}
}

// source starts to fetch or make a file. size is -1 if it is not known. Close reports a failure at the file's end.
type source func(context.Context) (file io.ReadCloser, size int64, err error)

// File returns the sound at a URL, for a customer.
func (l *Library) File(ctx context.Context, customer store.CustomerID, address *url.URL) (prompt.Recording, error) {
	key := "file " + string(customer) + " " + address.String()
	sound, err := l.get(ctx, customer, key, address.Path, fileTime, func(ctx context.Context) (io.ReadCloser, int64, error) {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
		if err != nil {
			return nil, 0, err
		}
		return download(l.config.Client, req)
	})
	if err != nil {
		return sound, fmt.Errorf("get the sound %s%.100s: %w", address.Host, address.Path, err)
	}
	return sound, nil
}

func download(client *http.Client, req *http.Request) (io.ReadCloser, int64, error) {
	res, err := client.Do(req)
	if err != nil {
		return nil, 0, errors.Unwrap(err) // without the *url.Error, whose URL may have a secret in it
	}
	if res.StatusCode != http.StatusOK {
		res.Body.Close()
		return nil, 0, fmt.Errorf("the server answered %d %s", res.StatusCode, http.StatusText(res.StatusCode))
	}
	return res.Body, res.ContentLength, nil
}

// get returns a cached sound, or loads it: once for all who want it now. It is cached for the time that it lasts; 0 is for good.
func (l *Library) get(ctx context.Context, customer store.CustomerID, key, name string, lasts time.Duration, open source) (
	prompt.Recording, error,
) {
	if sound, has := l.cache.find(key, l.config.Clock.Now()); has {
		return sound, nil
	}
	return l.loading.join(ctx, key, func(ctx context.Context) (prompt.Recording, error) {
		e := &entry{customer: customer, key: key}
		err := contain.Do("sound", l.config.Logger, func() (err error) {
			e.sound, err = l.load(ctx, customer, name, open)
			return err
		})
		if lasts > 0 {
			e.expires = l.config.Clock.Now().Add(lasts)
		}
		if err == nil {
			l.cache.add(e)
		}
		return e.sound, err
	})
}

func (l *Library) load(ctx context.Context, customer store.CustomerID, name string, open source) (sound prompt.Recording, err error) {
	ctx, cancel := context.WithTimeout(ctx, loadTime)
	defer cancel()
	fetching, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	deadline := time.AfterFunc(getTime, func() { stop(errSlow) })
	defer deadline.Stop()
	done, err := l.turns.Wait(fetching, customer)
	if err != nil {
		return sound, errBusy
	}
	defer done()
	file, size, err := open(fetching)
	if err != nil {
		return sound, err
	}
	doneWithLarge := func() {}
	defer func() { doneWithLarge() }()
	content, err := read(file, size, func() error {
		deadline.Stop() // the file before it may take longer than that to decode
		defer deadline.Reset(getTime)
		done, err := l.largeTurns.Wait(fetching, customer)
		if err != nil {
			return errBusy
		}
		doneWithLarge = done
		return nil
	})
	if closing := file.Close(); err == nil {
		err = closing
	}
	if err != nil {
		return sound, err
	}
	conversion := soundfile.Conversion{Name: name, Longest: longest, Rate: prompt.Wideband}
	converted, err := soundfile.Convert(ctx, l.config.Workers, string(customer), conversion, content)
	if err != nil {
		return sound, err
	}
	sound = l.playing.find(customer, prompt.NewRecording(converted.PCM, prompt.Wideband))
	sound.FileRate = converted.FileRate
	return sound, nil
}

// read reads a file. It calls beforeLarge before it takes the memory for a large one.
func read(file io.Reader, size int64, beforeLarge func() error) ([]byte, error) {
	if size > maxFile {
		return nil, errTooLarge
	}
	begun, err := io.ReadAll(io.LimitReader(file, smallFile+1))
	if err != nil || len(begun) <= smallFile {
		return begun, err
	}
	if err := beforeLarge(); err != nil {
		return nil, err
	}
	if size < 0 {
		size = maxFile
	}
	all := bytes.NewBuffer(append(make([]byte, 0, size+1+bytes.MinRead), begun...))
	_, err = all.ReadFrom(io.LimitReader(file, int64(maxFile+1-len(begun))))
	if all.Len() > maxFile {
		err = errTooLarge
	}
	return all.Bytes(), err
}
