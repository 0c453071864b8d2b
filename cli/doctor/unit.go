package doctor

import (
	"context"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// unitProperties returns none on a machine without systemd.
func unitProperties(ctx context.Context) map[string]string {
	out, _ := exec.CommandContext(ctx, "systemctl", "show", "conclave.service",
		"--property=LoadState,User,AmbientCapabilities,CapabilityBoundingSet,RestrictAddressFamilies,LimitNOFILE,LimitNICE,LimitMEMLOCK").Output()
	properties := map[string]string{}
	for line := range strings.Lines(string(out)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		properties[name] = value
	}
	return properties
}

// unitLimit returns a hard resource limit of the node's unit, or false if systemd has no such unit.
func unitLimit(unit map[string]string, name string) (uint64, bool) {
	if unit["LoadState"] != "loaded" {
		return 0, false
	}
	if unit[name] == "infinity" {
		return unix.RLIM_INFINITY, true
	}
	limit, err := strconv.ParseUint(unit[name], 10, 64)
	return limit, err == nil
}

// unitGrants reports whether the node of a unit has a capability.
func unitGrants(unit map[string]string, capability string) bool {
	root := slices.Contains([]string{"", "root", "0"}, unit["User"])
	return lists(unit["CapabilityBoundingSet"], capability) && (root || lists(unit["AmbientCapabilities"], capability))
}

func lists(list, word string) bool {
	return slices.Contains(strings.Fields(strings.ToUpper(list)), word)
}
