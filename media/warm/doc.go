// Package warm loads memory into the processor's cache before a tick needs it.
//
// With hundreds of callers, the data of each has left the cache since its last tick. Code that
// meets it piece by piece waits for main memory each time. But a tick goes nearly the same way
// as the one before. So a [Trail] notes that way, and has the processor fetch what comes a few
// callers later, while it works on this one.
//
// A prefetch reads nothing and cannot fail. It needs no lock, and memory that has been freed
// since does no harm.
package warm
