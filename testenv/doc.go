// Package testenv drives Conclave from outside, as the world does: by processes, SIP, RTP and HTTP. None of its
// packages imports Conclave's code, so a test written with them holds for any build, and for other systems.
//
//	tools      which Debian packages a test needs, and what happens without them
//	bounded    bounds on a parser's time and allocation
//	generated  keeps the manual's generated pages current
//	loopback   ports on 127.0.0.1 that no other test has
//	process    child processes that never outlive their test
//	cpu        the machine's idle time, steal and run queue
//	postgres   a database server; postgres/server is the same without a test
//	selfsigned a certificate for HTTPS, with its key
//	cockroach  CockroachDB, if it is installed
//	populate   fills a database with rooms, rates and usage records, for benchmarks
//	freeradius a RADIUS server
//	nginx      a reverse proxy, with the example of deploy/nginx
//	node       the real executable, built once, started with ports of its own
//	released   the binaries of earlier releases, built from the history
//	sipp       SIPp: callers by script, refusals, late offer, CANCEL, load
//	baresip    a softphone that talks, sends DTMF, holds, and records
//	linphone   another softphone
//	browser    headless Chromium
//	pcap       RTP streams of digits and sound for SIPp to play
//	torture    unusual and malformed SIP messages
//	tone       test tones, and measurements of received audio; tone/speech speaks
//	ogg        Ogg streams
//	arrival    when a datagram arrived, by the kernel's clock
//	wiretap    how many UDP packets arrive at a port
//	netns      network namespaces, and what runs inside them
//	disk       a disk for one process, with fault injection
//	names      a DNS server for one process, with fault injection
//	simnet     a network in memory
//	faketime   tests in fake time, which the speed of the machine does not affect
//	wan        the network between sites, with fault injection
//	caller     lightweight user agents, for large numbers of calls
//	endpoint   the kinds of phones: transports and access networks
//	sipproxy   a stateless Record-Route proxy
//	load       load on one node: capacity, audio quality, soak tests
//	figure     measured values, for scripts/benchmarks
//	lab        several sites on one machine, made of all these
//	kubernetes a cluster with real kubelets, for the Helm chart
//	wiretest   golden files of the JSON between nodes
//	summary    the list of slow, skipped and failed tests that ends scripts/test
//	invariants checks the invariants of a cluster
//
// Nothing that lab consists of takes a *testing.T, because conclave lab gives it to users.
//
// To test a conversation, give each caller a tone of its own, and look for the tones of the others in each caller's
// recording.
package testenv
