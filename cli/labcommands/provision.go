package labcommands

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/conclave-voice/conclave/testenv/lab"
)

// number is the access number of a lab, as of `conclave dev`.
const number = "18665552637"

func atoi(s string) (int, error) { return strconv.Atoi(strings.TrimSpace(s)) }

// provision creates the callers' configuration, and a room at each site. The rooms play no music to a lone caller, so callers hear only
// one another.
func provision(ctx context.Context, o *lab.Operator, l *lab.Lab) (rooms []room, err error) {
	first := l.Nodes()[0].Name
	if err := o.Open(ctx, l, first, number); err != nil {
		return nil, fmt.Errorf("provision the lab: %w", err)
	}
	for i, site := range homes(l.Plan) {
		r := room{Home: site, Code: code(i)}
		if err := o.AddRoom(ctx, l, first, r.Home, r.Code, "--music=false"); err != nil {
			return nil, fmt.Errorf("provision the lab: %w", err)
		}
		rooms = append(rooms, r)
	}
	return rooms, nil
}

// code is that of the room of the nth site: 123456, 234567, and so on.
func code(n int) string {
	var b strings.Builder
	for i := range 6 {
		b.WriteByte(byte('0' + (n+1+i)%10))
	}
	return b.String()
}

// introduce prints the lab's contents and the next steps.
func introduce(p *progress, d *directory, plan lab.Plan, has provisioned, delay time.Duration) {
	p.say("ready")
	t := tabwriter.NewWriter(p.out, 0, 8, 3, ' ', 0)
	fmt.Fprintln(t, "\nSITE\tNODES\tAPI\tCODE OF ITS ROOM")
	for _, r := range has.Rooms {
		site, err := plan.Site(r.Home)
		if err != nil {
			continue // the rooms were made at sites of the plan
		}
		var nodes []string
		for _, n := range site.Nodes {
			nodes = append(nodes, n.Name)
		}
		fmt.Fprintf(t, "%s\t%s\thttp://%s\t%s\n", site.Name, strings.Join(nodes, " "), site.Nodes[0].At(lab.HTTPPort), r.Code)
	}
	_ = t.Flush() // a write error cannot be reported anywhere
	here := d.flag()
	first, last := has.Rooms[0], has.Rooms[len(has.Rooms)-1]
	cutFrom := last.Home
	if cutFrom == first.Home {
		cutFrom = databaseSite
	}
	fmt.Fprintf(p.out, `
The database is at %s, %v from each site; the delay between sites is the same.
The access number is %s, the API's token %s

Call a room from two sites, each in its own terminal, and watch:
  conclave lab call%[5]s --site %[6]s --code %[7]s
  conclave lab call%[5]s --site %[8]s --code %[7]s
  conclave lab status%[5]s --watch
Then inject a fault, and repair it:
  conclave lab cut%[5]s %[6]s %[9]s
  conclave lab heal%[5]s
  conclave lab kill%[5]s %[6]s-1
  conclave lab start%[5]s %[6]s-1
Run other conclave commands, with the API's address and token set:
  conclave lab exec%[5]s %[6]s -- conclave conferences list
Remove the lab:
  conclave lab down%[5]s
`, databaseSite, delay, has.Number, has.Token, here, first.Home, first.Code, last.Home, cutFrom)
}
