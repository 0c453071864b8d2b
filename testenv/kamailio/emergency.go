package kamailio

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"net/netip"
	"regexp"
	"testing"

	"github.com/conclave-voice/conclave/testenv/netns"
)

//go:embed emergency.cfg
var emergencyConfiguration string

// StartEmergency is StartTransit for a carrier that refuses calls without a location by value (RFC 6442). location returns the first
// document that has come by TCP, or nil.
func StartEmergency(t testing.TB, in *netns.Namespace, address, service netip.AddrPort) (location func() []byte) {
	t.Helper()
	proxy := startRelay(t, in, emergencyConfiguration, address, service)
	return func() (document []byte) {
		if found := regexp.MustCompile(`location over tcp: (\S+)`).FindStringSubmatch(logOf(proxy)); found != nil {
			part, _ := base64.StdEncoding.DecodeString(found[1]) // the test judges what is left
			_, document, _ = bytes.Cut(part, []byte("\r\n\r\n"))
			document, _, _ = bytes.Cut(document, []byte("\r\n--")) // Kamailio includes the boundary
		}
		return document
	}
}
