// Package garbage runs Go's garbage collector so that it delays audio as little as possible.
//
// A mixing thread has a high priority, but during a collection it waits for ordinary threads: to stop the world, to scan its
// stack, or to hand it a processor. While the node has audio, a [Collector] shortens these waits in two ways.
//
// It starts each collection itself, well before the runtime would. The runtime starts one as late as it can, and then makes every
// goroutine that allocates help with the marking. Those goroutines would occupy all processors, and a tick could be among them.
//
// While it collects, a metronome makes the kernel switch threads more often (metronome_linux.go). The collector runs a thread on
// each processor, so on a small node eight threads share a CPU. A kernel with the usual 250 Hz runs each of them for 4 ms.
// A flood of requests crowds the CPUs in the same way, and a tick may need a lock that one of those threads holds. So the metronome
// then goes on between the collections (pace.go).
package garbage
