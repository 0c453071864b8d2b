// Package offeranswer negotiates the media of a call by SDP (RFC 8866, RFC 3264), with telephone events (RFC 4733).
//
// It is pure: session descriptions go in, and session descriptions and a [Media] agreement come out.
//
//   - Its answer has one codec: the first of the offer that the node has. A peer's answer may have several, and payload types
//     of its own (inbound.go).
//   - It accepts the first audio stream with RTP or SRTP (security.go). It rejects all other streams with port 0 (RFC
//     3264 section 6), and keeps their places in later offers ([Refused]).
//   - One video stream may take the place of such a rejection (video.go).
//   - A fax stream may replace the audio (fax.go, t38.go).
//   - It recognizes hold by a=sendonly, a=inactive or the older c=0.0.0.0 (section 8.4), and answers with the matching
//     direction.
//
// description.go parses leniently, accepting SDP that is not quite correct. The SDP that we send is strict.
package offeranswer
