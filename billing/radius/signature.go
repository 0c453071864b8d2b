package radius

import (
	"crypto/hmac"
	"crypto/md5"
	"encoding/binary"
	"errors"
	"fmt"

	wire "layeh.com/radius"
	"layeh.com/radius/rfc2869"
)

const (
	headerBytes = 20     // code, identifier, length, authenticator
	macBytes    = 2 + 16 // Message-Authenticator with its type and length
)

var (
	errForeign  = errors.New("it does not match the request")
	errForged   = errors.New("it does not match the shared secret")
	errUnsigned = errors.New("it has no Message-Authenticator (CVE-2024-3596): update the server, or allow unsigned responses")
)

// encode makes the datagram of a request. Those that would go unprotected are signed by a
// Message-Authenticator (RFC 3579 section 3.2), which comes first, as is recommended since
// CVE-2024-3596. An Accounting-Request is protected by its authenticator.
func encode(p *wire.Packet) ([]byte, error) {
	if p.Code == wire.CodeAccountingRequest {
		return p.Encode()
	}
	signed := *p
	signed.Attributes = append(wire.Attributes{{Type: rfc2869.MessageAuthenticator_Type, Attribute: make([]byte, md5.Size)}}, p.Attributes...)
	b, err := signed.Encode()
	if err != nil {
		return nil, err
	}
	mac := hmac.New(md5.New, p.Secret)
	mac.Write(b)
	copy(b[headerBytes+2:], mac.Sum(nil))
	return b, nil
}

// decode reads an answer to a request, and makes sure that the server has sent it.
func decode(answer, request, secret []byte, unsigned bool) (*wire.Packet, error) {
	if len(answer) < headerBytes || answer[1] != request[1] {
		return nil, errForeign
	}
	if n := int(binary.BigEndian.Uint16(answer[2:])); n >= headerBytes && n < len(answer) {
		answer = answer[:n] // the rest is padding (RFC 2865 section 3)
	}
	p, err := wire.Parse(answer, secret)
	switch {
	case err != nil:
		return nil, err
	case !answers(p.Code, wire.Code(request[0])):
		return nil, fmt.Errorf("%w: %v to %v", errForeign, p.Code, wire.Code(request[0]))
	case !wire.IsAuthenticResponse(answer, request, secret):
		return nil, errForged
	}
	at := macAt(answer)
	if at == 0 {
		if !unsigned && wire.Code(request[0]) == wire.CodeAccessRequest {
			return nil, errUnsigned
		}
		return p, nil
	}
	// The sum is over the answer with the request's authenticator, and zeros where the sum is.
	sum := append([]byte(nil), answer...)
	copy(sum[4:headerBytes], request[4:headerBytes])
	clear(sum[at : at+md5.Size])
	mac := hmac.New(md5.New, secret)
	mac.Write(sum)
	if !hmac.Equal(mac.Sum(nil), answer[at:at+md5.Size]) {
		return nil, errForged
	}
	return p, nil
}

// answers reports whether a response code is valid for a request code.
func answers(answer, request wire.Code) bool {
	switch answer {
	case wire.CodeAccessAccept:
		return request == wire.CodeAccessRequest || request == wire.CodeStatusServer
	case wire.CodeAccessReject, wire.CodeAccessChallenge:
		return request == wire.CodeAccessRequest
	case wire.CodeAccountingResponse:
		return request == wire.CodeAccountingRequest || request == wire.CodeStatusServer
	}
	return false
}

// macAt is where the value of a packet's Message-Authenticator begins; 0 if there is none.
// The packet is one that can be parsed.
func macAt(b []byte) int {
	for at := headerBytes; at < len(b); at += int(b[at+1]) {
		if wire.Type(b[at]) == rfc2869.MessageAuthenticator_Type && b[at+1] == macBytes {
			return at + 2
		}
	}
	return 0
}
