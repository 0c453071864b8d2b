// Package bandwidth finds out how much video a network path carries. It is pure.
//
// A [Monitor] detects congestion: a standing queue, seen as one-way delay above the recent minimum, or more loss than a merely
// unreliable path has. An [Estimator] adds the sender's side. It lowers its estimate on congestion, and raises it only after a
// probe with padding has arrived well, because a forwarder cannot grow its rate gradually as an encoder does.
package bandwidth
