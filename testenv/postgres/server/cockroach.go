package server

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
)

// Cockroach has a [Proxy] model on PostgreSQL what CockroachDB's manual states:
//   - It names itself CockroachDB.
//   - There are no key locks, so a lock conflicts with those of foreign keys.
//   - SET LOCAL needs BEGIN.
//   - A transaction restarts at the savepoint cockroach_restart, and commits when that is released.
//   - A commit in doubt ([Fault]) may end with SQLSTATE 40003.
//
// It has no regions, no reads of the past, and no readers that wait for writers. Clients must not ask for TLS.
type Cockroach struct {
	// Delay is that of each statement on a table of the primary region, which the member that answers has to ask.
	Delay time.Duration
}

// Model applies to the connections that are made from now on.
func (p *Proxy) Model(c Cockroach) { p.model.Store(&c) }

const modelVersion = "CockroachDB model on PostgreSQL"

var cockroachSQL = strings.NewReplacer(
	"SELECT version()", "SELECT '"+modelVersion+"'",
	"FOR NO KEY UPDATE", "FOR UPDATE",
	"FOR KEY SHARE", "FOR SHARE",
	"SET LOCAL enable_", "SET LOCAL cockroach.enable_",
	"SET TRANSACTION AS OF SYSTEM TIME '-5s'", "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
	"ROLLBACK TO SAVEPOINT cockroach_restart", "ROLLBACK; BEGIN ISOLATION LEVEL SERIALIZABLE",
	"RELEASE SAVEPOINT cockroach_restart", "COMMIT",
)

var remoteTables = regexp.MustCompile(
	`(FROM|INTO|UPDATE|JOIN) (account|lease|room_epoch|ledger_entry|participant|conference|xdr|change|journal_checkpoint)\b`)

// batchSeparator is between the statements of one of pgx's batches.
const batchSeparator = "\n;"

// translate returns a message's text for PostgreSQL, and the delay before it is sent. Those within a batch hold its locks.
func (c *Cockroach) translate(text string) (string, time.Duration) {
	text = cockroachSQL.Replace(text)
	if strings.Contains(text, wholeTransaction+" SET TRANSACTION") { // it has no BEGIN
		text = strings.ReplaceAll(text, "SET LOCAL lock_timeout", "SET LOCAL cockroach.ignored")
	}
	if c.Delay == 0 || !remoteTables.MatchString(text) {
		return text, 0
	}
	statements := strings.Split(text, batchSeparator)
	if len(statements) == 1 {
		return text, c.Delay
	}
	for i, s := range statements {
		if remoteTables.MatchString(s) {
			statements[i] = fmt.Sprintf("DO $$BEGIN PERFORM pg_sleep(%f); END$$;%s", c.Delay.Seconds(), s)
		}
	}
	return strings.Join(statements, batchSeparator), 0
}

// unknownResult follows a commit.
const unknownResult = `;DO $$BEGIN RAISE EXCEPTION 'result is ambiguous (on purpose)' USING ERRCODE = '40003'; END$$`

// modelled passes on a query or the text of a statement.
func (q *clientMessages) modelled(kind byte, size int) error {
	whole := make([]byte, size)
	if _, err := io.ReadFull(q.in, whole); err != nil {
		return err
	}
	body, delay := q.model.translate(string(whole[5:]))
	if kind == query && strings.HasSuffix(body, "commit\x00") && chance(0.5) && q.deaf.Swap(false) {
		body = strings.TrimSuffix(body, "\x00") + unknownResult + "\x00"
	}
	select {
	case <-time.After(delay):
	case <-q.closed:
	}
	_, err := q.out.Write(message(kind, body))
	return err
}

// modelAnswers reads a server's messages. It adds the version, and leaves out the results of the delays.
type modelAnswers struct {
	in      *bufio.Reader
	pending []byte
}

func (a *modelAnswers) Read(b []byte) (int, error) {
	for len(a.pending) == 0 || a.in.Buffered() > 0 && len(a.pending) < len(b) {
		head, err := a.in.Peek(5)
		if err != nil {
			return 0, err
		}
		whole := make([]byte, 1+binary.BigEndian.Uint32(head[1:]))
		if _, err := io.ReadFull(a.in, whole); err != nil {
			return 0, err
		}
		switch string(whole) {
		case delayComplete:
		case authenticated:
			a.pending = append(append(a.pending, whole...), message('S', "crdb_version\x00"+modelVersion+"\x00")...)
		default:
			a.pending = append(a.pending, whole...)
		}
	}
	n := copy(b, a.pending)
	a.pending = a.pending[n:]
	return n, nil
}

const (
	delayComplete = "C\x00\x00\x00\x07DO\x00"
	authenticated = "R\x00\x00\x00\x08\x00\x00\x00\x00"
)
