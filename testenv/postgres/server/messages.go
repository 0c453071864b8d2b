package server

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
)

// The messages of PostgreSQL's protocol 3.0 that matter here (its documentation, "Message
// Formats"). Each is a type, a length that counts itself, and a body; the first of a
// connection has no type.
const (
	query     = 'Q' // a statement, or several, as text
	parse     = 'P'
	syncPoint = 'S' // ends the messages of a statement, and asks for their answers
	bind      = 'B' // gives a parsed statement its parameters; it is executed next
	handshake = 0x16
)

// fails is a statement that raises a serialization failure.
const fails = `DO $$BEGIN RAISE EXCEPTION 'could not serialize access (on purpose)' USING ERRCODE = '40001'; END$$`

// wholeTransaction begins a query whose statements are one transaction, which commits at its end.
const wholeTransaction = "/* transaction */"

// clientMessages is a client's stream of protocol messages.
type clientMessages struct {
	*link
	in  *bufio.Reader
	out *bufio.Writer
}

// pass forwards messages until the client closes, and injects failures.
func (q *clientMessages) pass(p *Proxy) error {
	for begun := false; ; {
		first, err := q.in.Peek(1)
		if err != nil {
			return err
		}
		p.flowing()
		switch {
		case begun:
			err = q.message(p)
		case first[0] == handshake: // TLS: the rest cannot be parsed
			_, err = io.Copy(q.server, q.in)
			return err
		default:
			begun, err = q.startup()
		}
		if err != nil {
			return err
		}
		if q.in.Buffered() == 0 {
			q.asked.Store(true)
			if err := q.out.Flush(); err != nil {
				return err
			}
		}
	}
}

// startup forwards an untyped message. Encryption requests precede the startup message, after which typed messages begin.
func (q *clientMessages) startup() (begun bool, err error) {
	head, err := q.in.Peek(8)
	if err != nil {
		return false, err
	}
	_, err = io.CopyN(q.out, q.in, int64(binary.BigEndian.Uint32(head)))
	return binary.BigEndian.Uint16(head[4:]) == 3, err // the version
}

// message forwards one message, or its replacement.
func (q *clientMessages) message(p *Proxy) error {
	head, err := q.in.Peek(5)
	if err != nil {
		return err
	}
	kind, size := head[0], 1+int(binary.BigEndian.Uint32(head[1:]))
	if kind == query || kind == syncPoint {
		p.roundTrips.Add(1)
	}
	switch kind {
	case bind:
		if chance(p.faultFor(q.from).Conflict) {
			return q.instead(size, message(parse, "\x00"+fails+"\x00\x00\x00"), message(bind, "\x00\x00\x00\x00\x00\x00\x00\x00"))
		}
	case query:
		text, err := q.in.Peek(min(size, len("QLLLL"+wholeTransaction)))
		if err != nil {
			return err
		}
		if !bytes.EqualFold(text[5:], []byte("commit\x00")) && string(text[5:]) != wholeTransaction {
			break
		}
		f := p.faultFor(q.from)
		if chance(f.Conflict) {
			return q.instead(size, message(query, "ROLLBACK; "+fails+"\x00"))
		}
		q.deaf.Store(chance(f.Doubt))
	}
	if q.model != nil && (kind == query || kind == parse) {
		return q.modelled(kind, size)
	}
	_, err = io.CopyN(q.out, q.in, int64(size))
	return err
}

// instead replaces the client's message.
func (q *clientMessages) instead(size int, messages ...[]byte) error {
	if _, err := q.in.Discard(size); err != nil {
		return err
	}
	_, err := q.out.Write(bytes.Join(messages, nil))
	return err
}

func message(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}
