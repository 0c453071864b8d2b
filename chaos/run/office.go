package run

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/office"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// openOffice provisions the office in the run's account, and registers its phones.
func (r *runner) openOffice(ctx context.Context) (*office.Office, error) {
	r.Say("provisioning: days of the office %d", len(r.Office))
	var plans []office.Plan
	for i, day := range r.Office {
		plans = append(plans, r.planDay(i+1, day))
	}
	if err := r.furnishOffice(ctx, r.system.Sites()[0].Nodes[0].Name, plans); err != nil {
		return nil, fmt.Errorf("provision the office: %w", err)
	}
	return office.Open(ctx, plans, office.Options{System: r.system, Out: r.breaker.Out, Say: r.Say, Log: r.Log})
}

// planDay names what the nth day needs, from 1 on. Its number extends the access number, so that its caller is trusted. No number of a
// load begins with it.
func (r *runner) planDay(nth int, day scenario.Day) office.Plan {
	p := office.Plan{Day: day, Number: fmt.Sprint(r.number, "9", nth), Slot: fmt.Sprint("*70", nth), Users: map[history.Party]office.User{}}
	for i, party := range office.Staff {
		name := fmt.Sprintf("%s-%s-%d", day.Name, party, r.seen.Began.Unix())
		p.Users[party] = office.User{Name: name, Password: rand.Text(), Extension: fmt.Sprintf("2%d%d", nth, i+1)}
	}
	return p
}

func (r *runner) furnishOffice(ctx context.Context, by string, plans []office.Plan) error {
	dir, err := os.MkdirTemp("", "conclave-chaos-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	music, greeting := filepath.Join(dir, "music.wav"), filepath.Join(dir, "greeting.wav")
	if err := tone.Sine(8000, float64(office.MusicTone), -20, 10*time.Second).WriteWAV(music); err != nil {
		return err
	}
	if err := tone.Sine(8000, float64(office.GreetingTone), -20, office.GreetingTime).WriteWAV(greeting); err != nil {
		return err
	}
	users := [][]string{{"username", "account", "password", "extension"}}
	commands := [][]string{
		{"office", "set", r.name, "--voice-mail", "--ring-time", office.RingTime.String(), "--park-time", "10m"},
		{"prompts", "upload", "music", music, "--customer", r.name},
	}
	for i, site := range r.system.Sites() { // behind the trust rules of this run and of later ones
		position := fmt.Sprint(1e9 - r.seen.Began.Unix()%1e6 - int64(i))
		phones := r.system.Callers(site.Name)
		source := netip.PrefixFrom(phones, phones.BitLen()).String()
		commands = append(commands, []string{"rules", "add", "digest", "--position", position, "--source", source})
	}
	for _, p := range plans {
		for _, party := range office.Staff {
			users = append(users, []string{p.Users[party].Name, r.name, p.Users[party].Password, p.Users[party].Extension})
		}
		commands = append(commands,
			[]string{"numbers", "add", p.Number, "--forward", "sip:" + p.Users[history.Receptionist].Name + "@conclave", "--account", r.name},
			[]string{"tariffs", "set-rate", r.name, money(tariff.PerMinute), "--service", "incoming", "--number", p.Number,
				"--first", fmt.Sprint(tariff.Minimum.Seconds()), "--next", "1"},
			[]string{"voicemail", "set-greeting", p.Users[history.Owner].Name, greeting})
	}
	if err := r.importRows(ctx, by, "users", users); err != nil {
		return err
	}
	for _, args := range commands {
		if err := r.make(ctx, by, args...); err != nil {
			return err
		}
	}
	return nil
}
