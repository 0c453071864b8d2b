package doctor

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestLimitsAreThoseOfTheUnit(t *testing.T) {
	examine := func(unit string) []Finding {
		mockSystemctl(t, unit)
		p := &examination{}
		limits(t.Context(), p)
		return p.findings
	}
	packaged := examine(packagedUnit + "LimitNOFILE=262144\nLimitNICE=35\n")
	expect(t, packaged, "limits", OK, "file limit in conclave.service is 262144")
	expect(t, packaged, "limits", OK, "may raise their priority (nice) in conclave.service")
	bare := examine(packagedUnit + "LimitNOFILE=1024\nLimitNICE=0\n")
	expect(t, bare, "limits", Warning, "is 1024", "systemctl edit conclave, and set LimitNOFILE=5120")
	expect(t, bare, "limits", Warning, "systemctl edit conclave, and set LimitNICE=-15")
	for _, grant := range []string{"LimitNICE=infinity", "LimitNICE=0\nUser=\nCapabilityBoundingSet=cap_sys_nice"} {
		expect(t, examine(packagedUnit+grant), "limits", OK, "may raise their priority (nice) in conclave.service")
	}
	expect(t, examine("LoadState=not-found\nLimitNOFILE=1024\n"), "limits", OK, "the open file limit is")
}

func TestLockedMemoryIsThatOfTheUnit(t *testing.T) {
	var own unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_MEMLOCK, &own); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setrlimit(unix.RLIMIT_MEMLOCK, &unix.Rlimit{Max: own.Max}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Setrlimit(unix.RLIMIT_MEMLOCK, &own) })
	for _, c := range []struct {
		limit string
		probe error
		want  Level
	}{{"67108864", unix.ENOMEM, OK}, {"0", unix.ENOMEM, Warning}, {"67108864", unix.EPERM, Warning}} {
		p := &examination{}
		p.uring(map[string]string{"LoadState": "loaded", "LimitMEMLOCK": c.limit}, c.probe)
		expect(t, p.findings, "kernel", c.want, "io_uring")
	}
}
