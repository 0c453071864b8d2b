// Package loopback hands out ports of 127.0.0.1 to tests.
//
// Programs such as SIPp must be told a port before they bind it, so port 0 does not help. To ask
// the kernel for a free port, and close it again, sooner or later gives one port to two tests.
// Here, a test process claims blocks of ports, and hands out ports of its blocks. A claim is an
// abstract Unix socket: like a port, it holds among all users of a network namespace, and ends
// with its process. The blocks are below the range that Linux uses for outgoing connections
// (32768 and up).
package loopback
