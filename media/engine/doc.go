// Package engine is the media clock: it calls each [Ticker] every 20 ms, on one of a few worker goroutines.
//
// A worker wakes up once per tick for all its tickers. There is no goroutine, timer or wake-up per call or per packet.
// A ticker stays with its worker, so that its memory stays in one core's cache. Packets of all tickers of a worker
// leave together ([session.Traffic]), at the latest at the end of the tick. Where the system allows it, workers have
// threads with a higher priority than the rest of the process. wait.go says how they get past Go's scheduler.
//
// A worker with forwarded calls ([session.Forwarder]) also wakes up between ticks, to pass their packets on (forward.go).
//
// Ticks that begin late are counted. The node refuses new callers when there are too many.
package engine
