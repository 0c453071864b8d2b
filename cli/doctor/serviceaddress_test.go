package doctor

import (
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

const (
	packagedUnit = "LoadState=loaded\nUser=conclave\nCapabilityBoundingSet=\nAmbientCapabilities=\n" +
		"RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX\n"
	capabilities   = "CapabilityBoundingSet=cap_net_admin cap_net_raw\nAmbientCapabilities=cap_net_admin cap_net_raw\n"
	unitWithDropIn = packagedUnit + capabilities + "RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_PACKET AF_UNIX\n"
)

// mockSystemctl makes systemctl print the properties of a unit.
func mockSystemctl(t *testing.T, properties string) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "systemctl"), []byte("#!/bin/sh\nprintf '"+properties+"'\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
}

func examineService(t *testing.T, address, iface, hook string) []Finding {
	p := &examination{}
	p.places.SIP = []netip.AddrPort{netip.MustParseAddrPort("127.0.0.1:5060")}
	p.places.Service = []serviceaddress.Address{{Addr: netip.MustParseAddr(address)}}
	p.places.Join = []string{"127.0.0.3:7946", "node.example.com:7946"}
	p.config.Failover.Interface, p.config.Failover.Hook = iface, hook
	serviceAddresses(t.Context(), p)
	return p.findings
}

func TestServiceAddressIsCheckedOnlyIfConfigured(t *testing.T) {
	mockSystemctl(t, packagedUnit)
	c := config(t)
	if findings := Examine(t.Context(), c); slices.ContainsFunc(findings, func(f Finding) bool { return f.Check == serviceCheck }) {
		t.Errorf("%+v", findings)
	}
	c.Storage.Store, c.Failover.Address = "postgresql://conclave@"+loopback.Address(loopback.Ports(t, 1))+"/conclave", "192.0.2.21"
	c.ClusterDir, c.Join = others(t)
	c.Cluster = loopback.Address(loopback.Ports(t, clustering.Ports))
	expect(t, Examine(t.Context(), c), serviceCheck, Error, "CAP_NET_ADMIN, CAP_NET_RAW, AF_PACKET", "service-addresses.conf")
}

func TestServiceAddress(t *testing.T) {
	mockSystemctl(t, unitWithDropIn)
	if findings := examineService(t, "192.0.2.21", "", "/bin/sh"); Errors(findings) != 0 || len(findings) != 4 {
		t.Errorf("%+v", findings)
	}
	if findings := examineService(t, "127.0.0.2", "", ""); Errors(findings) != 0 || len(findings) != 3 {
		t.Errorf("%+v", findings)
	}
	expect(t, examineService(t, "192.0.2.21", "", ""), serviceCheck, Warning, "in no subnet of lo", "--service-hook")
	expect(t, examineService(t, "127.0.0.3", "", ""), serviceCheck, Error, "another node", "a free address")
	hook := filepath.Join(t.TempDir(), "hook")
	findings := examineService(t, "127.0.0.1", "missing0", hook)
	expect(t, findings, serviceCheck, Error, "missing0", "--service-interface")
	expect(t, findings, serviceCheck, Error, "127.0.0.1 is configured on lo", "remove it")
	expect(t, findings, serviceCheck, Error, hook, "no such file")
	if err := os.WriteFile(hook, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, examineService(t, "192.0.2.21", "", hook), serviceCheck, Error, hook, "permission denied", "chmod +x")
}

func TestPrivilegesOfAUnit(t *testing.T) {
	for unit, lacks := range map[string]string{
		packagedUnit + capabilities:                            "AF_PACKET",
		unitWithDropIn + "AmbientCapabilities=cap_net_admin\n": "CAP_NET_RAW",
		unitWithDropIn + "CapabilityBoundingSet=cap_net_raw\n": "CAP_NET_ADMIN",
		unitWithDropIn + "RestrictAddressFamilies=~AF_NETLINK": "AF_NETLINK",
		unitWithDropIn + "RestrictAddressFamilies=~":           "",
		unitWithDropIn + "User=\nAmbientCapabilities=\n":       "",
	} {
		mockSystemctl(t, unit)
		if got := strings.Join(unitLacks(unitProperties(t.Context())), " "); got != lacks {
			t.Errorf("this unit lacks %q, want %q:\n%s", got, lacks, unit)
		}
	}
}

func TestPrivilegesWithoutAUnit(t *testing.T) {
	mockSystemctl(t, "LoadState=not-found\n")
	found := make(chan []Finding)
	go func() {
		runtime.LockOSThread() // for good: the thread ends with this goroutine, and only it loses its capabilities
		var none [2]unix.CapUserData
		if err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]); err != nil {
			t.Error(err)
		}
		found <- examineService(t, "192.0.2.21", "", "")
	}()
	expect(t, <-found, serviceCheck, Error, "CAP_NET_ADMIN and CAP_NET_RAW", "AmbientCapabilities")
}
