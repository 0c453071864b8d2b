package traces

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// wanted are the causes of calls that have ended as somebody wanted, and failed are the others.
var (
	wanted = []store.ReleaseCause{store.CauseHangup, store.CauseLeft, store.CauseEjected, store.CauseEnded, store.CauseAlone,
		store.CauseMoved, store.CauseCancelled, store.CauseProgram, store.CauseReferred, store.CauseCallerBlocked}
	failed = []store.ReleaseCause{store.CauseError, store.CauseLost, store.CauseNodeFailure, store.CauseMediaTimeout, store.CauseShutdown,
		store.CauseRefused, store.CauseOutage, store.CausePeerLost, store.CauseNoMediaPath,
		store.CauseLimit, store.CauseFunds, store.CauseBadCode, store.CauseNoInput, store.CauseBusy, store.CauseNoAnswer, store.CauseDeclined,
		store.CauseNoNumber, store.CauseProgramFailed, store.CauseBlocked, store.CauseTimeLimit}
)

// outcomeOf reads how calls are to have ended.
func outcomeOf(text string) (f store.CallFilter, err error) {
	word := strings.ToLower(strings.Join(strings.Fields(strings.ReplaceAll(text, "_", " ")), "-"))
	cause := store.ReleaseCause(word)
	switch {
	case word == "":
		return f, nil
	case word == "in-progress":
		f.Open = true
		return f, nil
	case word == "failed":
		f.Causes, f.Unasked = failed, true
		return f, nil
	case slices.Contains(wanted, cause) || slices.Contains(failed, cause):
		f.Causes = []store.ReleaseCause{cause}
		return f, nil
	}
	if class, is := strings.CutSuffix(word, "xx"); is && len(class) == 1 && class >= "1" && class <= "6" {
		f.Status = store.StatusRange{First: int(class[0]-'0') * 100, Last: int(class[0]-'0')*100 + 99}
		return f, nil
	}
	if status, err := strconv.Atoi(word); err == nil && status >= 100 && status < 700 {
		f.Status = store.StatusRange{First: status, Last: status}
		return f, nil
	}
	var words []string
	for _, c := range slices.Concat(wanted, failed) {
		words = append(words, string(c))
	}
	return f, problem.New(http.StatusUnprocessableEntity,
		"unknown outcome %q; write failed, in-progress, a SIP status such as 486 or 5xx, or one of %s", text, strings.Join(words, ", "))
}
