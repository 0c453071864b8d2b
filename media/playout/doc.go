// Package playout is the jitter buffer: it turns the packets of one RTP stream, which may be early, late, duplicated,
// out of order or lost, into 20 ms of audio per tick.
//
// A packet's transit time is its arrival time, counted in samples read, minus its RTP timestamp. The smallest transit
// time of the last seconds is the base; a packet's excess over the base is its jitter. The delay of the [Buffer] is how
// long a packet with the base transit time waits. Its target covers 99 % of the packets (delay.go). To reach the target
// inaudibly, the delay changes
//
//   - at once, in silence;
//   - implicitly, when a packet is too late, because other audio was played in its place;
//   - else by one pitch period at a time, where the signal repeats itself or is quiet (stretch.go).
//
// If the sender's clock drifts, the base moves, and the delay follows. A media link may ask for less delay (schedule.go).
//
// Missing audio comes from the codec, if it can: from a copy in the next packet (FEC), or by its own concealment
// (repair.go). Otherwise the last pitch periods are repeated and fade out within 60 ms, as in Appendix I of ITU-T G.711
// (conceal.go). If timestamps jump and sequence numbers do not, nothing was lost: the sender was silent.
//
// Everything is bounded, and nothing allocates after New. Push and Read are for one goroutine at a time. Call Read
// every 20 ms, after pushing the packets that have arrived. A buffer takes 6 kB at 8 kHz, and 8 kB at 16 kHz.
package playout
