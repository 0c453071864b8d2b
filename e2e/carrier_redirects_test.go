package e2e

import (
	"net"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
)

// redirectingCarrier redirects calls to some numbers, at its own address, and is busy for all others. It returns that address.
func redirectingCarrier(t *testing.T, redirects map[string]string) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	invite, repeated := regexp.MustCompile(`^INVITE sip:([^@]*)@`), regexp.MustCompile(`(?m)^(Via|From|To|Call-ID|CSeq):.*\n`)
	var server sync.WaitGroup
	server.Go(func() {
		for buffer := make([]byte, 4096); ; {
			n, from, err := conn.ReadFrom(buffer)
			if err != nil {
				return
			}
			request := string(buffer[:n])
			called := invite.FindStringSubmatch(request)
			if called == nil {
				continue
			}
			response := "SIP/2.0 486 Busy Here\r\n"
			if to := redirects[called[1]]; to != "" {
				response = "SIP/2.0 302 Moved Temporarily\r\nContact: <sip:" + to + "@" + conn.LocalAddr().String() + ">\r\n"
			}
			_, _ = conn.WriteTo([]byte(response+strings.Join(repeated.FindAllString(request, -1), "")+"Content-Length: 0\r\n\r\n"), from)
		}
	})
	t.Cleanup(func() {
		conn.Close()
		server.Wait()
	})
	return conn.LocalAddr().String()
}

// A carrier's redirect to another number is followed only within the account's limits and price.
func TestCarrierRedirectsObeyTheAccount(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startRun(t, ctx)
	const allowed, dearer, forbidden, ours = "+493012345671", "+493012345672", "+493012345673", "+493012345674"
	carrier := redirectingCarrier(t, map[string]string{
		allowed: "+494012345678", dearer: "+4915112345678", forbidden: "+4312345678", ours: "+498912345600",
	})
	for _, args := range [][]string{
		{"carriers", "set", "Moving", carrier, "--redirects", "any-number"},
		{"routes", "add", "Moving"},
		{"rooms", "add", "Weekly", "--account", "conf1234"},
		{"numbers", "add", "+498912345600"},
		{"accounts", "edit", "conf1234", "--calls-to", "49"},
		{"tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing"},
		{"tariffs", "set-rate", "Standard", "0.20", "--service", "outgoing", "--number", "4915"},
	} {
		command(t, ctx, n, args...)
	}
	for number, want := range map[string]string{
		allowed: "redirected to sip:+494012345678@", dearer: "its price is higher", forbidden: "refused: ", ours: "not an outside number",
	} {
		if out, err := n.Command(ctx, "rooms", "call", "Weekly", number); err == nil || strings.Contains(out, "busy") != (number == allowed) {
			t.Errorf("%s: %s, %v", number, out, err)
		}
		awaitTraceTo(t, ctx, n, number, want)
	}
}
