package tenants

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/process"
)

// steadyTime is how long the API must show the same before that is written to a golden file.
const steadyTime = 3 * time.Second

// golden compares what the API shows to some customers with a file, which has a section for each step of a call.
// CONCLAVE_UPDATE_GOLDEN=1 rewrites the file.
type golden struct {
	*firm
	file     string
	updates  bool
	sections []string // still to come; in an update, those so far
	watched  []*spy
	names    aliases
}

func newGolden(w *world, file string) *golden {
	g := &golden{firm: &firm{world: w}, file: file, updates: os.Getenv("CONCLAVE_UPDATE_GOLDEN") != "", names: aliases{}}
	if !g.updates {
		text, err := os.ReadFile(file)
		w.must(err)
		g.sections = strings.Split(strings.TrimSpace(string(text)), "\n\n")
	}
	g.firm = g.watch("firm")
	return g
}

// watch adds a customer. Its first interval outlasts the test, so no amount depends on time.
func (g *golden) watch(alias string) *firm {
	f := g.world.firm()
	for service, price := range map[string]string{"incoming": "0.01", "on-net": "0.02", "conferencing": "0.03", "outgoing": "0.04"} {
		f.send("", "PUT /tariffs/"+f.tariff+"/rates", `{"service":%q,"perMinute":%q,"firstSeconds":600,"nextSeconds":60}`, service, price)
	}
	g.names[f.id], g.names[f.account], g.names[f.tariff] = alias, alias+"-account", alias+"-tariff"
	s := &spy{firm: f, found: map[string]string{}}
	s.followEvents()
	g.watched = append(g.watched, s)
	return f
}

// alias sets what the file has in place of a name or a number, and returns that name.
func (g *golden) alias(name, alias string) string {
	g.names[strings.TrimPrefix(name, "+")] = alias
	return name
}

func (g *golden) desk(alias string) *party {
	p := g.user()
	g.alias(p.name, alias)
	return p
}

func (g *golden) outside(alias string) *party {
	p := g.outsider()
	g.alias(p.name, alias)
	g.alias(p.carrier(), alias+"-carrier")
	return p
}

// live checks the running calls and conferences.
func (g *golden) live(step string) { g.section(step, (*view).live) }

// finish checks the records of the ended calls, and all events.
func (g *golden) finish() {
	for _, s := range g.watched {
		s.records()
	}
	g.section("ended", (*view).ended)
	if g.updates {
		g.must(os.MkdirAll(filepath.Dir(g.file), 0o755))
		g.must(os.WriteFile(g.file, []byte(strings.Join(g.sections, "\n\n")+"\n"), 0o644))
	}
}

// section waits until the API shows the file's next section, because the effects of a step appear one by one.
func (g *golden) section(step string, show func(*view)) {
	deadline, _ := g.ctx.Deadline()
	last, since := "", time.Now()
	for {
		began, lines := time.Now(), []string{"# " + step}
		for _, s := range g.watched {
			v := newView(s, g.names)
			show(v)
			lines = append(lines, v.lines...)
		}
		text := strings.Join(lines, "\n")
		if text != last {
			last, since = text, time.Now()
		}
		switch {
		case g.updates && began.Sub(since) > steadyTime:
			g.sections = append(g.sections, text)
			return
		case g.updates:
		case text == g.sections[0]:
			g.sections = g.sections[1:]
			return
		case began.Sub(since) > 10*steadyTime || time.Until(deadline) < steadyTime:
			g.Fatalf("%s differs at %q:\n%s", g.file, step, difference(strings.Split(g.sections[0], "\n"), lines))
		}
		time.Sleep(process.Backoff(began, 100*time.Millisecond+time.Since(since)/2))
	}
}

func difference(want, got []string) (text string) {
	extra := slices.Clone(got)
	for _, line := range want {
		if i := slices.Index(extra, line); i >= 0 {
			extra = slices.Delete(extra, i, i+1)
		} else {
			text += "- " + line + "\n"
		}
	}
	for _, line := range extra {
		text += "+ " + line + "\n"
	}
	if text == "" {
		return "the order is now\n" + strings.Join(got, "\n")
	}
	return text
}
