package system

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// maxLines bounds the log lines kept for a node. As many crash lines are kept in addition.
const maxLines = 2000

// fatal are the markers of a crash, on lines without a timestamp.
var fatal = []string{"panic:", "fatal error:", "WARNING: DATA RACE"}

func readLogFile(node, path string, since time.Time) ([]history.LogLine, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the log of %s: %w", node, err)
	}
	defer f.Close()
	return readLog(node, path, f, since)
}

// readLog picks the warnings, errors and panics out of a node's log.
func readLog(node, file string, in io.Reader, since time.Time) (found []history.LogLine, err error) {
	lines := bufio.NewReader(in)
	at := since // of lines without a time: that of the last with one
	for number := 1; len(found) < 2*maxLines; number++ {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			when, bad, crash := readLine(line)
			if !when.IsZero() {
				at = when
			}
			if bad && (crash || len(found) < maxLines) && !at.Before(since) {
				found = append(found, history.LogLine{At: at, Node: node, File: fmt.Sprintf("%s:%d", file, number), Text: string(bytes.TrimSpace(line)), Crash: crash})
			}
		}
		if err == io.EOF {
			break
		}
		if err != nil {
			return found, fmt.Errorf("read the log of %s: %w", node, err)
		}
	}
	return found, nil
}

// readLine returns a line's time, if any, whether it is worth reporting, and whether it shows a crash or a data race.
func readLine(line []byte) (at time.Time, bad, crash bool) {
	text := string(line)
	for _, word := range fatal {
		if strings.Contains(text, word) {
			return at, true, true
		}
	}
	when, rest, _ := strings.Cut(text, " ")
	at, err := time.Parse("2006-01-02T15:04:05.999999999Z0700", when)
	if err != nil {
		return time.Time{}, false, false
	}
	rest = strings.TrimSpace(rest)
	return at, strings.HasPrefix(rest, "[WARN]") || strings.HasPrefix(rest, "[ERROR]"), false
}
