package meeting

import (
	"context"
	"errors"
	"io"
	"mime"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/httpserver"
	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
)

const (
	filePath = Prefix + "chat/file"
	// ticketHeader keeps tickets out of proxies' logs, and leaves a file without a URL that a browser could open.
	ticketHeader = "Conclave-Ticket"
	// discardTimeout is how long the rest of a refused upload is read: browsers send it all before they read the response.
	discardTimeout = 2 * time.Second
)

// fileRefusals has the codes that the page translates.
var fileRefusals = []struct {
	err    error
	status int
	code   string
}{
	{chatfiles.ErrOff, http.StatusForbidden, "files-off"},
	{chatfiles.ErrTicket, http.StatusForbidden, "file-failed"},
	{chatfiles.ErrSize, http.StatusBadRequest, "file-failed"},
	{chatfiles.ErrNotFound, http.StatusNotFound, "file-gone"},
	{chatfiles.ErrBusy, http.StatusTooManyRequests, "rate-limited"},
	{chatfiles.ErrNoSpace, http.StatusInsufficientStorage, "file-no-space"},
}

// ChatFiles serves the uploads and downloads of the chat.
type ChatFiles struct {
	Files       *chatfiles.Service
	Connections *httpserver.Connections
	Logger      hclog.Logger
}

// transferFunc returns an error only before it has begun to respond.
type transferFunc func(http.ResponseWriter, *http.Request, chatfiles.Ticket) error

// AddTo adds the routes. Transfers end when ctx is done, so that they do not hold up the server's shutdown.
func (h ChatFiles) AddTo(ctx context.Context, mux *http.ServeMux) {
	mux.Handle("POST "+filePath, h.handler(ctx, chatfiles.Upload, h.upload))
	mux.Handle("GET "+filePath, h.handler(ctx, chatfiles.Download, h.download))
}

func (h ChatFiles) handler(ctx context.Context, purpose chatfiles.Purpose, transfer transferFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ticket, end, err := h.Files.Begin(r.Context(), purpose, r.Header.Get(ticketHeader))
		if err != nil {
			h.refuse(w, r, err)
			return
		}
		defer end()
		h.Connections.Authenticated(r.Context())
		keep := h.Connections.KeepAlive(r.Context(), ticket.Customer)
		if !keep {
			w.Header().Set("Connection", "close")
		}
		ctx, cancel := context.WithTimeout(ctx, chatfiles.TransferTimeout)
		defer cancel()
		defer interruptWhenDone(ctx, w)()
		if err := transfer(w, r.WithContext(ctx), ticket); err != nil {
			h.refuse(w, r, err)
		}
	}
}

// interruptWhenDone makes a request's reads and writes fail once ctx is done. Call stop before the handler returns.
func interruptWhenDone(ctx context.Context, w http.ResponseWriter) (stop func()) {
	interrupted := make(chan struct{})
	prevent := context.AfterFunc(ctx, func() {
		defer close(interrupted)
		c := http.NewResponseController(w)
		_, _ = c.SetReadDeadline(time.Now()), c.SetWriteDeadline(time.Now()) // they fail if the connection is closed
	})
	return func() {
		if !prevent() {
			<-interrupted
		}
	}
}

func (h ChatFiles) upload(w http.ResponseWriter, r *http.Request, t chatfiles.Ticket) error {
	if r.ContentLength >= 0 && r.ContentLength != t.Size { // a proxy may leave the length out
		return chatfiles.ErrSize
	}
	receipt, err := h.Files.Store(t, r.Body)
	if err == nil {
		respond(w, http.StatusOK, map[string]string{"receipt": receipt})
	}
	return err
}

func (h ChatFiles) download(w http.ResponseWriter, r *http.Request, t chatfiles.Ticket) error {
	content, err := h.Files.Open(r.Context(), t.ID)
	if err != nil {
		return err
	}
	header := w.Header()
	header.Set("Content-Type", "application/octet-stream")
	header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": t.Name}))
	header.Set("Content-Length", strconv.FormatInt(t.Size, 10))
	header.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cache-Control", "no-store")
	if _, err := io.Copy(w, content); err != nil { // the client sees that by the length
		h.Logger.Debug("the download of a chat's file failed", "call", t.Call, "error", err)
	}
	return nil
}

func (h ChatFiles) refuse(w http.ResponseWriter, r *http.Request, err error) {
	h.Logger.Debug("the transfer of a chat's file failed", "error", err)
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(discardTimeout)) // fails if the connection is closed
	_, _ = io.Copy(io.Discard, r.Body)
	status, code := http.StatusServiceUnavailable, "file-failed"
	for _, known := range fileRefusals {
		if errors.Is(err, known.err) {
			status, code = known.status, known.code
		}
	}
	respond(w, status, map[string]string{"error": code})
}
