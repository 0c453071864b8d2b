package alarms

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/focus/nodetls"
)

// encryption raises one alarm for each node that is not called over TLS, however many nodes report it.
func (a *alarms) encryption(sites []v1.SiteDetail) {
	var problems []v1.TLSProblem
	var callers [][]string
	for _, s := range sites {
		for _, n := range s.Members {
			if n.Unencrypted == nil {
				continue
			}
			for _, p := range n.Unencrypted.Peers {
				i := slices.IndexFunc(problems, func(q v1.TLSProblem) bool { return q.Place == p.Place && q.Cause == p.Cause })
				if i < 0 {
					i, problems, callers = len(problems), append(problems, p), append(callers, nil)
				}
				callers[i] = append(callers[i], n.Node.Node)
			}
			if len(n.Unencrypted.Peers) == 0 {
				a.add(false, n.Site, n.Node.Node, time.Time{},
					fmt.Sprintf("%d calls from node %s to other nodes began before encryption was on.", n.Unencrypted.Calls, n.Node.Node),
					"They stay unencrypted until they end. New calls are encrypted.")
			}
		}
	}
	for i, p := range problems {
		a.list = append(a.list, TLSAlarm(strings.Join(callers[i], ", "), p))
	}
}

// TLSAlarm describes a problem that the named nodes report.
func TLSAlarm(from string, p v1.TLSProblem) v1.Alarm {
	const firewall = "Allow TLS between the nodes on the SIP TCP port: open it, and turn SIP inspection (ALG) off. The error: "
	alarm := v1.Alarm{Site: p.Site, Node: p.Node, Since: p.Since, Do: firewall + p.Detail}
	switch nodetls.Cause(p.Cause) {
	case nodetls.Broken:
		alarm.Severe = true
		alarm.What = fmt.Sprintf("Calls from %s to node %s fail: TLS is blocked, and they do not fall back to plain SIP.", from, p.Node)
	case nodetls.Blocked:
		alarm.What = fmt.Sprintf("Calls from %s to node %s are not encrypted: it answers plain SIP, but TLS is blocked.", from, p.Node)
	default: // a node of 0.1.0 reports a peer that is too old for TLS
		alarm.What = fmt.Sprintf("Node %s runs an earlier release. Calls from %s to it are not encrypted.", p.Node, from)
		alarm.Do = "Upgrade it."
	}
	return alarm
}
