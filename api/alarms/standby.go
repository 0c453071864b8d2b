package alarms

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/api/v1"
)

// maxStandbyLag is far above the age of a copy that keeps up, in seconds.
const maxStandbyLag = 5

// StandbyAlarms returns the reasons why some calls would not survive the loss of a site.
func StandbyAlarms(site string, s v1.Standby) (list []v1.Alarm) {
	add := func(do, format string, args ...any) {
		list = append(list, v1.Alarm{Site: site, Do: do,
			What: fmt.Sprintf("Standby site %s of %s ", s.Site, site) + fmt.Sprintf(format, args...)})
	}
	if s.Problem != "" {
		add("Check the setting standby-site, that site, and the network to it.", "cannot take its calls over: %s.", s.Problem)
		return list
	}
	if s.LagSeconds > maxStandbyLag {
		add("Check the network between them, and the site's Raft leader.", "has a copy that is %.0f s old.", s.LagSeconds)
	}
	if s.Room != nil && *s.Room < s.Calls {
		add("Add nodes there, end their drains, or raise max-calls and max-participants.",
			"has room for %d of its %d call legs.", *s.Room, s.Calls)
	}
	if len(s.RefusingTrunks) > 0 {
		add("Have those peers allow the standby site's addresses: docs/operator/standby-sites.md.",
			"is refused by %s, so their calls would drop.",
			strings.Join(s.RefusingTrunks, ", "))
	}
	return list
}

// siteStandbyAlarms adds one for nodes whose settings differ.
func siteStandbyAlarms(d v1.SiteDetail) []v1.Alarm {
	first := d.Standby()
	if first == nil {
		return nil
	}
	list := StandbyAlarms(d.Site.Site, *first)
	for _, m := range d.Members {
		if s := m.Standby(); m.Alive && m.Problem == "" && (s == nil || s.Site != first.Site) {
			list = append(list, v1.Alarm{Site: d.Site.Site, Node: m.Node.Node, Do: "Give all nodes of the site the same standby-site.",
				What: fmt.Sprintf("Node %s does not have the standby site %s, as another node of its site does.", m.Node.Node, first.Site)})
		}
	}
	return list
}
