package signaling

import (
	"strconv"
	"strings"
	"time"
)

const (
	// minimumMinSE is the lowest Min-SE that RFC 4028 section 4 allows.
	minimumMinSE = 90 * time.Second
	// defaultMinSE applies if Min-SE is missing.
	defaultMinSE = minimumMinSE
	// maxSessionExpires bounds a peer's session interval, in seconds.
	maxSessionExpires = 7 * 24 * 3600
)

// sessionTimer is the state of RFC 4028 in one dialog. The zero value is off.
type sessionTimer struct {
	interval  time.Duration
	weRefresh bool      // we are the refresher
	asked     bool      // a refresh of ours is under way
	started   time.Time // of the last refresh
	again     time.Time // when to retry a failed refresh, or zero
}

// refreshAt returns when to send a refresh: at half the interval (RFC 4028 section 7.2), and again until one is answered. Zero means
// never.
func (t *sessionTimer) refreshAt() time.Time {
	if t.interval == 0 || !t.weRefresh || t.asked {
		return time.Time{}
	}
	if !t.again.IsZero() {
		return t.again
	}
	return t.started.Add(t.interval / 2)
}

// expiresAt returns when a BYE is due: slightly before expiry (RFC 4028 section 10).
func (t *sessionTimer) expiresAt() time.Time {
	if t.interval == 0 {
		return time.Time{}
	}
	return t.started.Add(t.interval - min(32*time.Second, t.interval/3))
}

// sessionExpires parses Session-Expires without adjusting it. It returns zero if that is missing or malformed.
func sessionExpires(m *message) (interval time.Duration, refresher string) {
	number, rest, _ := strings.Cut(m.get("session-expires"), ";")
	params, _ := parseParams(rest)
	for _, p := range params {
		if p.name == "refresher" {
			refresher = strings.ToLower(p.value)
		}
	}
	return seconds(number), refresher
}

func minSE(m *message) time.Duration {
	number, _, _ := strings.Cut(m.get("min-se"), ";")
	return max(seconds(number), defaultMinSE)
}

func seconds(s string) time.Duration {
	n, err := strconv.ParseUint(strings.TrimSpace(s), 10, 32)
	if err != nil {
		return 0
	}
	return time.Duration(min(n, maxSessionExpires)) * time.Second
}

func secondsHeader(name string, d time.Duration, refresher string) Header {
	v := strconv.Itoa(int(d / time.Second))
	if refresher != "" {
		v += ";refresher=" + refresher
	}
	return Header{name, v}
}

// knowsTimers reports whether a request's sender supports session timers. If not, a proxy may have added Session-Expires.
func knowsTimers(m *message) bool {
	return m.hasToken("supported", "timer") || m.hasToken("require", "timer")
}

// checkSessionInterval refuses an interval that is too short, if the peer can
// understand that (RFC 4028 section 9).
func checkSessionInterval(m *message, least time.Duration) *refusal {
	interval, _ := sessionExpires(m)
	if !m.has("session-expires") || interval >= least || !knowsTimers(m) {
		return nil
	}
	return &refusal{status: 422, extra: []Header{secondsHeader("Min-SE", least, "")}}
}

// answerSessionTimer negotiates the timer as the UAS (RFC 4028 section 9, table 2). The peer refreshes if it can, because it is the side
// behind a NAT.
func answerSessionTimer(m *message, c Config, now time.Time) (sessionTimer, []Header) {
	interval, refresher := sessionExpires(m)
	if interval > 0 {
		interval = max(interval, minimumMinSE) // less is not allowed, and would keep us busy
	}
	switch {
	case interval == 0 && c.SessionExpires == 0:
		return sessionTimer{}, nil
	case interval == 0:
		interval = max(c.SessionExpires, minSE(m))
	case c.SessionExpires > 0:
		interval = min(interval, max(c.SessionExpires, minSE(m)))
	}
	if !knowsTimers(m) {
		refresher = "uas"
	} else if refresher != "uas" {
		refresher = "uac"
	}
	t := sessionTimer{interval: interval, weRefresh: refresher == "uas", started: now}
	headers := []Header{secondsHeader("Session-Expires", interval, refresher)}
	if refresher == "uac" {
		headers = append(headers, Header{"Require", "timer"}) // RFC 4028 section 9
	}
	return t, headers
}

// askSessionTimer returns the timer's header fields for our request. current is the dialog's timer, or zero for the first INVITE.
func askSessionTimer(c Config, current sessionTimer, least time.Duration) []Header {
	headers := []Header{}
	switch {
	case current.interval > 0 && current.weRefresh:
		headers = append(headers, secondsHeader("Session-Expires", max(current.interval, least), "uac"))
	case current.interval > 0:
		headers = append(headers, secondsHeader("Session-Expires", max(current.interval, least), "uas"))
	case c.SessionExpires > 0:
		headers = append(headers, secondsHeader("Session-Expires", max(c.SessionExpires, least), ""))
	default:
		return nil
	}
	if least = max(least, c.MinSE); least > defaultMinSE {
		headers = append(headers, secondsHeader("Min-SE", least, ""))
	}
	return headers
}

// renewed returns the timer after the 2xx to a later request of ours. A peer without session timers omits them. If we refresh for that
// reason, we keep doing so (RFC 4028 section 7.2 permits it), because it shows that the peer is alive.
func (t sessionTimer) renewed(m *message, now time.Time) sessionTimer {
	if interval, _ := sessionExpires(m); interval == 0 && t.weRefresh {
		return sessionTimer{interval: t.interval, weRefresh: true, started: now}
	}
	return takeSessionTimer(m, now)
}

// takeSessionTimer reads the 2xx to a request of ours. Without Session-Expires
// there is no session timer (RFC 4028 section 7.2).
func takeSessionTimer(m *message, now time.Time) sessionTimer {
	interval, refresher := sessionExpires(m)
	if interval > 0 {
		interval = max(interval, minimumMinSE)
	}
	return sessionTimer{interval: interval, weRefresh: refresher != "uas", started: now}
}
