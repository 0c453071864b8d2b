package sipdns

import (
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/testenv/nameserver"
)

var zone = []string{
	`one.test. A 127.0.0.1`,
	`two.test. A 127.0.0.2`,

	`naptr.test. A 127.0.0.9`,
	`naptr.test. NAPTR 20 10 "s" "SIP+D2U" "" _sip._udp.naptr.test.`,
	`naptr.test. NAPTR 10 20 "S" "sip+d2t" "" stream.elsewhere.test.`,
	`naptr.test. NAPTR 10 10 "s" "SIPS+D2T" "" _sips._tcp.naptr.test.`,
	`naptr.test. NAPTR 1 1 "s" "SIP+D2S" "" _sip._udp.srv.test.`,
	`naptr.test. NAPTR 1 1 "u" "E2U+sip" "!.*!sip:x@one.test!" .`,
	`_sip._udp.naptr.test. SRV 1 0 5001 one.test.`,
	`stream.elsewhere.test. SRV 1 0 5002 one.test.`,
	`_sips._tcp.naptr.test. SRV 1 0 5003 one.test.`,

	`_sip._udp.srv.test. SRV 30 0 5006 one.test.`,
	`_sip._udp.srv.test. SRV 20 0 5005 missing.test.`,
	`_sip._udp.srv.test. SRV 10 0 5004 two.test.`,
	`_sip._tcp.srv.test. SRV 10 0 5007 two.test.`,

	`_sip._udp.stream.test. SRV 0 0 0 .`,
	`_sip._tcp.stream.test. SRV 1 0 5008 one.test.`,

	`dangling.test. NAPTR 1 1 "s" "SIP+D2T" "" missing.test.`,
	`dangling.test. A 127.0.0.3`,
}

func TestLookup(t *testing.T) {
	records := zone
	for i := range 15 { // too many for a datagram
		records = append(records, fmt.Sprintf(`large.test. NAPTR %d 1 "s" "SIP+D2S" "" _sip._sctp.server%[1]d.test.`, i))
	}
	records = append(records, `large.test. NAPTR 99 1 "s" "SIP+D2T" "" stream.elsewhere.test.`)
	r := nameserver.Start(t, records...).Resolver()
	for q, want := range map[Query]string{
		{Host: "naptr.test"}:                 "[{TLS 127.0.0.1:5003} {TCP 127.0.0.1:5002} {UDP 127.0.0.1:5001}]",
		{Host: "naptr.test", Transport: UDP}: "[{UDP 127.0.0.1:5001}]",
		{Host: "naptr.test", Transport: TLS}: "[{TLS 127.0.0.1:5003}]",
		{Host: "naptr.test", Port: 5070}:     "[{UDP 127.0.0.9:5070}]",
		{Host: "large.test"}:                 "[{TCP 127.0.0.1:5002}]",
		{Host: "srv.test"}:                   "[{UDP 127.0.0.2:5004} {UDP 127.0.0.1:5006} {TCP 127.0.0.2:5007}]",
		{Host: "stream.test"}:                "[{TCP 127.0.0.1:5008}]",
		{Host: "dangling.test"}:              "[{UDP 127.0.0.3:5060}]",
		{Host: "one.test", Transport: TLS}:   "[{TLS 127.0.0.1:5061}]",
		{Host: "::1", Transport: TCP}:        "[{TCP [::1]:5060}]",
		{Host: "missing.test"}:               "[]",
	} {
		servers, err := Lookup(t.Context(), r, q)
		if got := fmt.Sprint(servers); got != want || (err != nil) != (len(servers) == 0) {
			t.Errorf("%+v: %s, want %s: %v", q, got, want, err)
		}
	}
}

func TestSRVIsUsedIfNAPTRQueriesAreDropped(t *testing.T) {
	server := nameserver.Start(t, zone...)
	server.Ignore("NAPTR")
	servers, err := Lookup(t.Context(), server.Resolver(), Query{Host: "naptr.test"})
	if got := fmt.Sprint(servers); got != "[{UDP 127.0.0.1:5001} {TLS 127.0.0.1:5003}]" {
		t.Errorf("%s: %v", got, err)
	}
}
