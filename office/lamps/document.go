package lamps

import (
	"bytes"
	"encoding/xml"
	"net/url"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/callflow/notifier"
)

// The states of a dialog (RFC 4235 section 3.7.1): the lamp blinks, is lit, or is dark.
const (
	early      = "early"
	confirmed  = "confirmed"
	terminated = "terminated"
)

// lamp is the content of a document. All but the state is optional.
type lamp struct {
	state, direction            string
	holds                       bool
	callID, localTag, remoteTag string
	remote, remoteName          string
}

// render leaves out details until the document fits into a datagram, those for a pickup last.
func render(l lamp, v notifier.View) []byte {
	text := l.encode(v)
	for _, details := range [][]*string{{&l.remoteName}, {&l.remote}, {&l.callID, &l.localTag, &l.remoteTag}} {
		if v.Room == 0 || len(text) <= v.Room {
			break
		}
		for _, detail := range details {
			*detail = ""
		}
		text = l.encode(v)
	}
	return text
}

// encode writes the XML by hand: it runs twice for each NOTIFY, and encoding/xml has no short form for empty elements.
func (l *lamp) encode(v notifier.View) []byte {
	user, host := splitURI(v.Entity)
	var w writer
	w.Grow(400)
	w.WriteString(`<?xml version="1.0" encoding="UTF-8"?>` + "\n")
	w.open("dialog-info", "xmlns", "urn:ietf:params:xml:ns:dialog-info", "version", strconv.FormatUint(uint64(v.Version), 10),
		"state", "full", "entity", v.Entity)
	w.open("dialog", "id", user, "call-id", l.callID, "local-tag", l.localTag, "remote-tag", l.remoteTag, "direction", l.direction)
	w.element("state", l.state)
	if l.holds { // RFC 4235 section 5.2
		w.open("local")
		w.open("target", "uri", v.Entity)
		w.empty("param", "pname", "+sip.rendering", "pvalue", "no")
		w.close("target")
		w.close("local")
	}
	if l.remote != "" || l.callID != "" {
		w.open("remote")
		if l.remote != "" {
			w.element("identity", "sip:"+escapeUser(l.remote)+"@"+host, "display", l.remoteName)
		}
		w.empty("target", "uri", v.Entity) // a phone sends its INVITE with Replaces there
		w.close("remote")
	}
	w.close("dialog")
	w.close("dialog-info")
	return w.Bytes()
}

var userDelimiters = strings.NewReplacer("@", "%40", ":", "%3A")

// escapeUser makes the user part of a URI of any text.
func escapeUser(text string) string { return userDelimiters.Replace(url.PathEscape(text)) }

// splitURI returns the user and the host with its port.
func splitURI(uri string) (user, host string) {
	_, rest, _ := strings.Cut(uri, ":")
	user, host, _ = strings.Cut(rest, "@")
	host, _, _ = strings.Cut(host, ";")
	return user, host
}

// writer escapes all values and texts. Attributes are pairs of a name and a value; those without a value are left out.
type writer struct{ bytes.Buffer }

func (w *writer) open(name string, attributes ...string)  { w.tag(name, attributes, ">\n") }
func (w *writer) empty(name string, attributes ...string) { w.tag(name, attributes, "/>\n") }
func (w *writer) close(name string)                       { w.WriteString("</" + name + ">\n") }

func (w *writer) element(name, text string, attributes ...string) {
	w.tag(name, attributes, ">")
	w.escape(text)
	w.close(name)
}

func (w *writer) tag(name string, attributes []string, end string) {
	w.WriteString("<" + name)
	for i := 0; i < len(attributes); i += 2 {
		if value := attributes[i+1]; value != "" {
			w.WriteString(" " + attributes[i] + `="`)
			w.escape(value)
			w.WriteByte('"')
		}
	}
	w.WriteString(end)
}

func (w *writer) escape(text string) { _ = xml.EscapeText(w, []byte(text)) } // a Buffer has no errors
