package flagvalue

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// MaxDays bounds a retention period: a hundred years.
const MaxDays = 36525

// List splits a text at its commas.
func List(text string) (list []string) {
	for name := range strings.SplitSeq(text, ",") {
		if name = strings.TrimSpace(name); name != "" {
			list = append(list, name)
		}
	}
	return list
}

// HostPort reads an address with a port. A host name is looked up.
func HostPort(flag, value string) (netip.AddrPort, error) {
	fix := func(why string) error {
		return fmt.Errorf("%s %q: %s; write HOST:PORT, such as 127.0.0.1:5060 or [::1]:5060", flag, value, why)
	}
	host, port, err := net.SplitHostPort(value)
	if err != nil {
		return netip.AddrPort{}, fix(err.Error())
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return netip.AddrPort{}, fix("the port is not a number from 0 to 65535")
	}
	if host == "" {
		return netip.AddrPort{}, fix("the host is missing")
	}
	addr, err := netip.ParseAddr(host)
	if err != nil {
		found, lookupErr := net.LookupIP(host)
		if lookupErr != nil || len(found) == 0 {
			return netip.AddrPort{}, fix("the host is not an IP address and cannot be resolved")
		}
		addr, _ = netip.AddrFromSlice(found[0])
	}
	return netip.AddrPortFrom(addr.Unmap(), uint16(n)), nil
}

// ListenError names the flag of an address that cannot be bound.
func ListenError(flag, value string, err error) error {
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%s %s: the port is in use; stop what uses it or choose another with %s HOST:PORT (%w)", flag, value, flag, err)
	}
	if errors.Is(err, syscall.EACCES) {
		return fmt.Errorf("%s %s: %w; a port below 1024 needs root or the capability CAP_NET_BIND_SERVICE", flag, value, err)
	}
	return fmt.Errorf("%s %s: %w", flag, value, err)
}

// Secret reads a file with a key or a password, without the space around it. It is empty if no file is named.
func Secret(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	text, err := os.ReadFile(file)
	return strings.TrimSpace(string(text)), err
}
