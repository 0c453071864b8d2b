// Package garbage runs Go's garbage collector so that it delays audio as little as possible.
//
// A mixing thread has a high priority, but during a collection it waits for ordinary threads: to stop the world, to scan its
// stack, or to hand it a processor. While the node has audio, [Run] shortens these waits in two ways.
//
// It starts each collection itself, well before the runtime would. The runtime starts one as late as it can, and then makes every
// goroutine that allocates help with the marking. Those goroutines would occupy all processors, and a tick could be among them.
//
// While it collects, a metronome makes the kernel switch threads more often (metronome_linux.go). The collector runs a thread on
// each processor, so on a small node eight threads share a CPU. A kernel with the usual 250 Hz runs each of them for 4 ms.
package garbage
