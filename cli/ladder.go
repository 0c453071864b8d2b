package cli

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/api/v1"
)

// rung is the width of a ladder diagram from one party to the next.
const rung = 26

// drawLadder draws the SIP messages of a call as arrows between the parties, with the seconds since the first.
func drawLadder(w io.Writer, l v1.Ladder) {
	if len(l.Messages) == 0 {
		fmt.Fprintln(w, "No SIP messages of this call are stored.")
		return
	}
	var names, addresses strings.Builder
	for _, p := range l.Parties {
		fmt.Fprintf(&names, "%-*s", rung, short(plain(p.Name), rung-1))
		fmt.Fprintf(&addresses, "%-*s", rung, short(plain(p.Address), rung-1))
	}
	line := func(at, text string) { fmt.Fprintln(w, strings.TrimRight(fmt.Sprintf("%8s  %s", at, text), " ")) }
	line("", names.String())
	if strings.TrimSpace(addresses.String()) != "" {
		line("", addresses.String())
	}
	for _, m := range l.Messages {
		line(fmt.Sprintf("%.3f", m.At.Sub(l.Messages[0].At).Seconds()), arrow(m, len(l.Parties))+"  "+notes(m))
	}
	if l.Omitted > 0 {
		fmt.Fprintf(w, "%d messages before the last ones are not stored.\n", l.Omitted)
	}
}

// arrow is a message from one of so many parties to another.
func arrow(m v1.SIPMessage, parties int) string {
	line := []rune(strings.Repeat("│"+strings.Repeat(" ", rung-1), parties-1) + "│")
	from, to := m.From*rung, m.To*rung
	low, high := min(from, to), max(from, to)
	if low < 0 || high >= len(line) || low == high {
		return string(line)
	}
	for i := low + 1; i < high; i++ {
		line[i] = '─'
		if i%rung == 0 {
			line[i] = '┼'
		}
	}
	if from < to {
		line[high-1] = '►'
	} else {
		line[low+1] = '◄'
	}
	label := []rune(" " + short(message(m), high-low-7) + " ")
	copy(line[(low+high-len(label)+1)/2:], label)
	return string(line)
}

// message is a request's method, or a response's status.
func message(m v1.SIPMessage) string {
	if m.Status == 0 {
		return plain(m.Method)
	}
	return plain(fmt.Sprint(m.Status, " ", cmp.Or(m.Reason, http.StatusText(m.Status))))
}

// notes returns the text beside an arrow.
func notes(m v1.SIPMessage) string {
	text := fmt.Sprint(m.CSeq)
	if m.Status != 0 {
		text += " " + plain(m.Method)
	}
	if m.Media != "" {
		text += ", " + plain(m.Media)
	}
	if m.Copies > 0 {
		text += fmt.Sprintf(", sent %d times", m.Copies+1)
	}
	return text
}

// short truncates text that is too long.
func short(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return string([]rune(text)[:most-1]) + "…"
}
