// Package dtmf extracts DTMF digits from a call, and keeps them out of the audio that the others hear. Endpoints send
// digits in three ways:
//
//   - as telephone events in RTP (RFC 4733): [Receiver] reads them, [Sender] sends them;
//   - as in-band tones (ITU-T Q.23): [Detector] finds them within the limits of Q.24, [Filter] removes them, [Generate]
//     makes them;
//   - in the body of a SIP INFO: [ParseInfo] reads it.
//
// An endpoint may use another way than it has negotiated, or several at once. [Presses] counts each press once.
//
// [FaxDetector] recognizes the signals of a fax, whose audio must not pass a jitter buffer or a [Filter].
//
// Everything here is pure: packets, frames and bodies go in, digits come out. Only [Generate], and the errors of
// [ParseInfo], allocate memory.
package dtmf
