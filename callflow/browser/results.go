package browser

import (
	"errors"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

// result tells the page that a command was refused, or the outcome of a dial-out. With a key it acknowledges a request.
type result struct {
	Key    string `json:"key,omitempty"`
	Do     string `json:"do"`
	Number string `json:"number,omitempty"`
	Error  string `json:"error,omitempty"`  // a stable code
	Text   string `json:"text,omitempty"`   // in English
	Ticket string `json:"ticket,omitempty"` // for an upload or a download
}

var (
	errInvalid     = errors.New("the command is unknown or incomplete")
	errRateLimited = errors.New("too many commands; try again in a few seconds")
	errUnavailable = errors.New("the conference cannot be reached; try again")
)

// errorCodes is searched in order.
var errorCodes = []struct {
	err  error
	code string
}{
	{errInvalid, "invalid"},
	{errTooLong, "too-long"},
	{errMoved, "moved"},
	{errUndelivered, "undelivered"},
	{errNoReceipt, "no-receipt"},
	{errRateLimited, "rate-limited"},
	{textlog.ErrBusy, "rate-limited"},
	{textlog.ErrFilesFull, "files-full"},
	{chatfiles.ErrOff, "files-off"},
	{chatfiles.ErrSize, "file-size"},
	{chatfiles.ErrNoSpace, "file-no-space"},
	{chatfiles.ErrNotFound, "file-gone"},
	{chatfiles.ErrTicket, "file-failed"},
	{roster.ErrForbidden, "forbidden"},
	{roster.ErrNotIn, "not-found"},
	{roster.ErrNotInLobby, "not-found"},
	{roster.ErrNoGroup, "no-room"},
	{roster.ErrNoLanguage, "invalid"},
	{roster.ErrUnsuitable, "unsuitable"},
	{roster.ErrHardMuted, "silenced"},
	{roster.ErrEnded, "ended"},
	{roster.ErrNoEnd, "no-end"},
	{roster.ErrOverlong, "overlong"},
	{roster.ErrNoRecording, "no-recording"},
	{conference.ErrNoRecorder, "no-recording"},
	{recording.ErrNoOpus, "no-recording"},
	{conference.ErrNoCaptions, "no-captions"},
	{conference.ErrNoRecognizer, "no-recognizer"},
	{conference.ErrWaiting, "waiting"},
	{conference.ErrOldNode, "upgrading"},
	{dialplan.ErrEmergency, "emergency"},
	{store.ErrInsufficientFunds, "no-funds"},
	{store.ErrCallsAtOnce, "limit"},
	{store.ErrCallsADay, "limit"},
	{store.ErrAccountFull, "limit"},
	{errInvalidNumber, "invalid-number"},
	{errNotCallable, "not-allowed"},
	{errCallFailed, "failed"},
}

// resultOf leaves out the context that wraps an error, because it may name nodes, carriers or prices.
func resultOf(r request, err error) result {
	for _, known := range errorCodes {
		if errors.Is(err, known.err) {
			return result{Do: r.Do, Number: r.Number, Error: known.code, Text: known.err.Error()}
		}
	}
	return result{Do: r.Do, Number: r.Number, Error: "unavailable", Text: errUnavailable.Error()}
}

// maxResults may wait for one page. Further ones are dropped.
const maxResults = 32

// results are those that the page has not acknowledged. Any goroutine may use them.
type results struct {
	mu   sync.Mutex
	list []result
}

func (q *results) add(r result) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.list) < maxResults {
		q.list = append(q.list, r)
	}
}

func (q *results) peek() []result {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.list)
}

func (q *results) drop(n int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.list = slices.Delete(q.list, 0, n)
}
