// Package uring sends the datagrams of many sockets in one system call, through the kernel's
// io_uring(7). Some callers need a socket of their own, and sendmmsg(2) serves only one.
//
// A [Ring] is used as a batch, not for asynchronous work. Each send is told not to wait
// (MSG_DONTWAIT), so all are done or have failed when [Ring.Submit] returns. The kernel then
// uses no descriptor or buffer any more, nothing has to be cancelled, and any thread may do
// the next Submit. Only failures are reported, so most ticks read no completion at all.
//
// # What could be faster, and why it is not used
//
// "go test -bench . ./media/uring" compares most of these with what is used.
//
//   - Connected sockets: a connected socket drops packets from strangers before anybody can
//     count them, and an ICMP error costs it a packet.
//   - Registered descriptors: they keep a port bound after its socket was closed.
//   - Deferred task work: it ties a ring to one thread.
//   - A kernel thread that polls the ring: it takes a core of its own.
//   - Receiving through the ring: it saves little against one recvfrom(2) per socket, and
//     each tick would need two rounds over all rooms.
//
// # Where it works
//
// It needs Linux 6.1. Many containers forbid io_uring, by seccomp or by
// kernel.io_uring_disabled: ask [Probe] first.
package uring
