package call

import (
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// SetFarewell sets the reason phrase and further headers of the BYE or final response that ends a call that has begun.
func (c *Call) SetFarewell(phrase string, headers []store.Header) {
	c.Leg.Dialog().SetFarewell(signaling.Farewell{Phrase: phrase, Headers: SIPHeaders(headers)})
}

// SIPHeaders converts headers for sending.
func SIPHeaders(headers []store.Header) (converted []signaling.Header) {
	for _, h := range headers {
		converted = append(converted, signaling.Header(h))
	}
	return converted
}
