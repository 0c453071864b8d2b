package cli

import (
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

// hoursFlags are the settings of opening hours.
type hoursFlags struct {
	zone, open, closed, holiday string
	times, holidays             []string
}

func (h *hoursFlags) addTo(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&h.zone, "zone", "", "for hours: the office's time `ZONE`, such as Europe/Berlin")
	f.StringArrayVar(&h.times, "times", nil, "for hours: all opening `TIMES`, such as 'Mon-Fri 9-12, 13-17; Sat 9am-1pm'; empty: always")
	f.StringArrayVar(&h.holidays, "holidays", nil, "for hours: all closed `DAYS`, such as 'Dec 24-26, 2027-03-26'; empty: none")
	f.StringVar(&h.open, "when-open", "", "for hours: the `DESTINATION` while the office is open")
	f.StringVar(&h.closed, "when-closed", "", "for hours: the `DESTINATION` at other times; empty: calls are refused")
	f.StringVar(&h.holiday, "when-holiday", "", "for hours: the `DESTINATION` on holidays; empty: as when closed")
}

// given returns nil without any of the flags.
func (h *hoursFlags) given(t task) *v1.OpeningHoursEdit {
	edit := v1.OpeningHoursEdit{
		Zone: given(t, "zone", &h.zone), Times: given(t, "times", &h.times), Holidays: given(t, "holidays", &h.holidays),
		Open: given(t, "when-open", &h.open), Closed: given(t, "when-closed", &h.closed), Holiday: given(t, "when-holiday", &h.holiday),
	}
	if edit == (v1.OpeningHoursEdit{}) {
		return nil
	}
	return &edit
}

func (g *groupCommands) night(c *connection) *cobra.Command {
	return &cobra.Command{Use: "night GROUP on|off", Short: "Turn the night key of opening hours on or off", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			if t.args[1] != "on" && t.args[1] != "off" {
				return fmt.Errorf("night key %q: write on or off", t.args[1])
			}
			path, err := g.find(t, "night")
			if err != nil {
				return err
			}
			return sendAndPrint[v1.HoursStatus](t, http.MethodPut, path, v1.NightKey{On: t.args[1] == "on"})
		})}
}
