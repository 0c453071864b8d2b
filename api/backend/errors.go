package backend

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
)

// ErrNotNow means that the cluster's current state does not allow the operation.
var ErrNotNow = membership.ErrNotNow

// statuses maps errors to HTTP statuses. The first match wins.
var statuses = []struct {
	err    error
	status int
}{
	{store.ErrNotFound, http.StatusNotFound},
	{store.ErrConflict, http.StatusConflict},
	{store.ErrInUse, http.StatusConflict},
	{store.ErrClosed, http.StatusConflict},
	{store.ErrVersion, http.StatusPreconditionFailed},
	{store.ErrInsufficientFunds, http.StatusPaymentRequired},
	{billing.ErrOutage, http.StatusServiceUnavailable},
	{store.ErrInvalid, http.StatusUnprocessableEntity},
	{store.ErrNoFreeCode, http.StatusConflict},
	{store.ErrRandomOnly, http.StatusTooManyRequests},
	{billing.ErrEntry, http.StatusUnprocessableEntity},
	{billing.ErrAlive, http.StatusConflict},
	{roster.ErrEnded, http.StatusConflict},
	{roster.ErrNotIn, http.StatusConflict},
	{roster.ErrNotInLobby, http.StatusConflict},
	{roster.ErrNoGroup, http.StatusConflict},
	{roster.ErrNoEnd, http.StatusConflict},
	{roster.ErrOverlong, http.StatusUnprocessableEntity},
	{roster.ErrNoLanguage, http.StatusConflict},
	{roster.ErrUnsuitable, http.StatusConflict},
	{roster.ErrForbidden, http.StatusForbidden},
	{roster.ErrWhisperToSelf, http.StatusUnprocessableEntity},
	{conference.ErrOldNode, http.StatusConflict},
	{officestate.ErrFull, http.StatusConflict},
	{conference.ErrNoSuch, http.StatusConflict},
	{roster.ErrNoRecording, http.StatusConflict},
	{conference.ErrNoRecorder, http.StatusConflict},
	{film.ErrNotReady, http.StatusConflict},
	{recording.ErrNoOpus, http.StatusConflict},
	{conference.ErrNoCaptions, http.StatusConflict},
	{conference.ErrNoRecognizer, http.StatusConflict},
	{callinfo.ErrNoCall, http.StatusNotFound},
	{callinfo.ErrNotNow, http.StatusConflict},
	{callinfo.ErrUnsure, http.StatusServiceUnavailable},
	{journal.ErrNotHeld, http.StatusConflict},
	{ErrNotNow, http.StatusConflict},
	{radius.ErrNoAnswer, http.StatusServiceUnavailable},
	{ErrUnavailable, http.StatusServiceUnavailable},
	{mail.ErrNoServer, http.StatusConflict},
	{mail.ErrQuota, http.StatusTooManyRequests},
	{mail.ErrFull, http.StatusServiceUnavailable},
	{rpc.ErrUnreachable, http.StatusServiceUnavailable},
	{raftgroup.ErrNoQuorum, http.StatusServiceUnavailable},
}

// AsProblem converts a handler's error to a response. internal is true if the caller must not see the error.
func AsProblem(err error) (p huma.StatusError, internal bool) {
	if errors.As(err, &p) {
		return p, false
	}
	for _, known := range statuses {
		if errors.Is(err, known.err) {
			return problem.New(known.status, "%s%s", err, fix(err)), false
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return problem.New(http.StatusGatewayTimeout, "the request timed out; try again, with a smaller limit if it is a list"), true
	}
	return problem.New(http.StatusInternalServerError, "internal error; see the node's log at this time"), true
}

// fix returns advice for errors that do not name their remedy.
func fix(err error) string {
	switch {
	case errors.Is(err, store.ErrNotFound):
		return "; check the id"
	case errors.Is(err, store.ErrVersion):
		return "; read it again and repeat the change with the new version"
	case errors.Is(err, roster.ErrNotIn):
		return "; list the conference's participants to check the id"
	case errors.Is(err, roster.ErrEnded), errors.Is(err, store.ErrClosed):
		return "; nothing was changed"
	case errors.Is(err, roster.ErrNoRecording):
		return "; set its recording to on-demand or always, which applies from its next conference"
	case errors.Is(err, conference.ErrNoCaptions):
		return "; set its captions to on-demand or always, which applies from its next conference"
	case errors.Is(err, conference.ErrNoRecognizer):
		return "; the operator must name one in the setting recognizer of every node"
	case errors.Is(err, conference.ErrNoSuch):
		return "; it has just ended or moved, so read it again"
	case err == ErrUnavailable, err == ErrLost:
		return "; try again later. Active conferences can still be listed, shown and controlled"
	case errors.Is(err, store.ErrNoFreeCode):
		return "; request longer codes with codeDigits"
	}
	return ""
}
