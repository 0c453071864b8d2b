package signaling

import (
	"crypto/rand"
	"net/url"
	"strings"
)

// Prioritizer is a Handler for whose emergency calls the endpoint has a reserve beyond its Limits.
type Prioritizer interface {
	// MayBeUrgent takes the user of a Request-URI. It runs on the goroutine of the socket.
	MayBeUrgent(dialled string) bool
}

// hasReserve reports whether a request may exceed a limit. Only registered phones and trusted networks get the reserve.
func (t *serverTx) hasReserve(used, limit int) bool {
	e := t.endpoint
	return used < 2*limit && (!t.stranger || e.transport.held.holds(t.flow, e.config.Clock.Now())) && t.mayBeUrgent()
}

func (t *serverTx) mayBeUrgent() bool {
	p, is := t.endpoint.handler.(Prioritizer)
	return is && t.method == "INVITE" && len(t.list("replaces")) == 0 && p.MayBeUrgent(uriUser(&t.target))
}

func (t *serverTx) passesDrain() bool {
	spares := t.endpoint.config.SparesUrgent
	return spares != nil && spares() && t.mayBeUrgent()
}

const locationType = "application/pidf+xml"

// Location is where a caller is (RFC 6442): a PIDF-LO document, the URI of one, or both. The zero value is unknown.
type Location struct {
	Document, URI string
	// ID is a carrier's own name for an address. Such carriers want it without the brackets of a URI.
	ID string
}

// Location returns what the caller says of its own location, unchecked.
func (in *Invite) Location() (l Location) {
	for _, value := range in.tx.list("geolocation") {
		uri, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(value), "<"), ">")
		if u, err := url.Parse(uri); err == nil && u.Scheme != "cid" && l.URI == "" {
			l.URI = strings.Clone(uri)
		}
	}
	l.Document = string(in.tx.findLocation(maxNesting))
	return l
}

// findLocation returns the PIDF document of a message or a body part, or nil.
func (m *message) findLocation(nesting int) []byte {
	kind, _, _ := strings.Cut(strings.ToLower(m.get("content-type")), ";")
	if strings.TrimSpace(kind) == locationType {
		return m.body
	}
	if strings.HasPrefix(kind, "multipart/") && nesting > 0 {
		for _, part := range parts(m.body, parameter(m.get("content-type"), "boundary")) {
			if document := part.findLocation(nesting - 1); document != nil {
				return document
			}
		}
	}
	return nil
}

// convey adds a location to an INVITE that has an offer.
func (o *outgoing) convey(l Location) {
	var values []string
	if l.Document != "" {
		id, boundary := rand.Text()+"@location.invalid", rand.Text()
		o.body = Header{"multipart/mixed;boundary=" + boundary, strings.Join([]string{
			"--" + boundary, "Content-Type: " + sdpType, "", string(o.sdp),
			"--" + boundary, "Content-Type: " + locationType, "Content-ID: <" + id + ">", "Content-Disposition: by-reference;handling=optional",
			"", l.Document, "--" + boundary + "--", "",
		}, "\r\n")}
		o.sdp, values = nil, []string{"<cid:" + id + ">"}
	}
	if l.URI != "" {
		values = append(values, "<"+l.URI+">")
	}
	if l.ID != "" {
		values = append(values, l.ID)
	}
	if values != nil {
		o.headers = append(o.headers, Header{"Geolocation", strings.Join(values, ", ")}, Header{"Geolocation-Routing", "yes"})
	}
}
