package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
)

func tariffsCommand() *cobra.Command {
	return group("tariffs", "Manage tariffs and their rates",
		`A tariff is a set of rates in one currency. Each rate is for a service and a number prefix, and has
an effective date. A call that began earlier keeps its price.`,
		func(c *connection) []*cobra.Command {
			removed := false
			list := &cobra.Command{Use: "list", Short: "List tariffs", Args: cobra.NoArgs,
				RunE: c.run(func(t task) error {
					return table(t.printer, client.List[v1.Tariff](t, t.node, "/tariffs", pages(removed)), "ID NAME CURRENCY WAITING REMOVED",
						func(v v1.Tariff) []any { return []any{v.ID, v.Name, v.Currency, v.Waiting, v.RemovedAt} })
				})}
			addRemoved(list, &removed)
			var search string
			rates := &cobra.Command{Use: "rates TARIFF", Short: "List the rates of a tariff, given by id or name", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					q := newQuery()
					q.add("search", search)
					return table(t.printer, client.List[v1.Rate](t, t.node, client.Path("tariffs", t.args[0], "rates"), q.Values),
						rateHeadings, rateCells)
				})}
			rates.Flags().StringVar(&search, "search", "", "only rates with this `TEXT` in their name, or for this prefix or number")
			one := resource[v1.Tariff]{group: "tariffs", one: "tariff"}
			return []*cobra.Command{list, one.show(c), addTariff(c), one.edit(c), one.remove(c, `A tariff cannot be removed while an account, product or carrier has it: give these another one first.
Past charges are not affected.`), one.restore(c), waiting(c), rates, setRate(c), removeRate(c), importRates(c),
				endRate(c, "block", v1.RateBlocked, "Refuse outgoing calls to a prefix, even if a shorter one has a rate"),
				endRate(c, "remove-prefix", v1.RateRemoved, "End the rate or block of a prefix, so that a shorter one applies")}
		})
}

const rateHeadings = "SERVICE PREFIX FROM PER-MINUTE FIRST-SECONDS NEXT-SECONDS CURRENCY BESIDES NAME"

func rateCells(v v1.Rate) []any {
	price := cmp.Or(v.State, v.PerMinute.String())
	return []any{v.Service, v.Prefix, v.From, price, v.FirstSeconds, v.NextSeconds, v.Currency, rateExtras(v), v.Name}
}

// rateExtras describes a rate's terms other than its price per minute.
func rateExtras(v v1.Rate) string {
	var parts []string
	for _, amount := range []struct {
		name string
		of   money.Amount
	}{{"connect", v.Connect}, {"least", v.Least}, {"most", v.Most}} {
		if amount.of != 0 {
			parts = append(parts, amount.name+" "+amount.of.String())
		}
	}
	if v.FreeSeconds != 0 {
		parts = append(parts, fmt.Sprintf("free %ds", v.FreeSeconds))
	}
	if v.GraceSeconds != 0 {
		parts = append(parts, fmt.Sprintf("grace %ds", v.GraceSeconds))
	}
	for _, p := range v.Periods {
		parts = append(parts, fmt.Sprintf("%s %s", p.When, p.PerMinute))
	}
	if v.Zone != "" {
		parts = append(parts, v.Zone)
	}
	return strings.Join(parts, "; ")
}

func addTariff(c *connection) *cobra.Command {
	in := v1.NewTariff{}
	cmd := &cobra.Command{Use: "add NAME", Short: "Add a tariff", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			in.Name = t.args[0]
			return sendAndPrint[v1.Tariff](t, http.MethodPost, "/tariffs", in)
		})}
	return addFlags(cmd, fields.Tariffs, &in)
}

func waiting(c *connection) *cobra.Command {
	return &cobra.Command{Use: "waiting TARIFF free|charged", Short: "Set whether guests pay while they wait for their moderator",
		Args:    cobra.ExactArgs(2),
		Example: `  conclave tariffs waiting Standard free`,
		RunE: c.run(func(t task) error {
			in := v1.TariffWaiting{Waiting: strings.ToLower(t.args[1])}
			if in.Waiting != "free" && in.Waiting != "charged" {
				return fmt.Errorf("%q: write free or charged", t.args[1])
			}
			return sendAndPrint[v1.Tariff](t, http.MethodPut, client.Path("tariffs", t.args[0], "waiting"), in)
		})}
}

func setRate(c *connection) *cobra.Command {
	var in v1.Rate
	var from string
	var periods []string
	cmd := &cobra.Command{Use: "set-rate TARIFF PER-MINUTE", Short: "Set a rate of a tariff, given by id or name", Args: cobra.ExactArgs(2),
		Example: `  conclave tariffs set-rate "Demo conferencing" 0.03 --first 60 --next 60
  conclave tariffs set-rate "Demo conferencing" 0.08 --number 18665552637 --from 2027-01-01 --zone Europe/Berlin
  conclave tariffs set-rate Standard 0.05 --period "mon-fri 20:00-08:00=0.02" --period "sat,sun=0.01" --zone Europe/Berlin`,
		RunE: c.run(func(t task) error {
			if err := in.PerMinute.UnmarshalText([]byte(t.args[1])); err != nil {
				return err
			}
			for _, text := range periods {
				when, price, ok := strings.Cut(text, "=")
				p := v1.Period{When: when}
				if err := p.PerMinute.UnmarshalText([]byte(price)); err != nil || !ok {
					return fmt.Errorf("--period %q: write it like \"mon-fri 20:00-08:00=0.02\"", text)
				}
				in.Periods = append(in.Periods, p)
			}
			var err error
			if in.From, err = instant("from", from, in.Zone); err != nil {
				return err
			}
			return sendAndPrint[v1.Rate](t, http.MethodPut, client.Path("tariffs", t.args[0], "rates"), in)
		})}
	addRateFlags(cmd, &in, &from)
	cmd.Flags().StringArrayVar(&periods, "period", nil,
		"price per minute in a part of the week, as `WHEN=PRICE`; may be repeated, the first match applies")
	return cmd
}

// endRate returns a command that replaces a prefix's price with a state.
func endRate(c *connection, name, state, short string) *cobra.Command {
	in := v1.Rate{RateKey: v1.RateKey{Service: "outgoing"}, State: state, FirstSeconds: 1, NextSeconds: 1}
	var from, zone string
	cmd := &cobra.Command{Use: name + " TARIFF PREFIX", Short: short, Args: cobra.ExactArgs(2),
		Example: "  conclave tariffs " + name + " Outgoing +49900",
		RunE: c.run(func(t task) (err error) {
			in.Prefix = t.args[1]
			if in.From, err = instant("from", from, zone); err != nil {
				return err
			}
			return sendAndPrint[v1.Rate](t, http.MethodPut, client.Path("tariffs", t.args[0], "rates"), in)
		})}
	if state != v1.RateBlocked {
		cmd.Flags().StringVar(&in.Service, "service", in.Service, "conferencing, incoming, outgoing, on-net, short, video or transcription")
	}
	cmd.Flags().StringVar(&from, "from", "", "`TIME` from which it applies, such as 2027-01-01; default: now")
	cmd.Flags().StringVar(&zone, "zone", "", "time `ZONE` of --from; default: UTC")
	return cmd
}

// addRateFlags adds the flags of a v1.Rate or a v1.RateKey. The command parses --from, whose meaning depends on --zone.
func addRateFlags(cmd *cobra.Command, request any, from *string) {
	addFlags(cmd, fields.Rates, request)
	cmd.Flags().StringVar(from, "from", "",
		"`TIME` when the rate takes effect, such as 2027-01-01 or 2027-01-01T00:00:00+01:00; default: now")
}

func removeRate(c *connection) *cobra.Command {
	var key v1.RateKey
	var from, zone string
	cmd := &cobra.Command{Use: "remove-rate TARIFF --from TIME", Short: "Withdraw a rate that has not taken effect yet",
		Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			at, err := instant("from", from, zone)
			if err != nil {
				return err
			}
			q := newQuery()
			q.Set("service", key.Service)
			q.Set("prefix", key.Prefix)
			q.Set("from", at.Format(time.RFC3339Nano))
			return client.Send(t, t.node, http.MethodDelete, client.Path("tariffs", t.args[0], "rates")+"?"+q.Encode(), nil, nil)
		})}
	addRateFlags(cmd, &key, &from)
	cmd.Flags().StringVar(&zone, "zone", "", "time `ZONE` of --from; default: UTC")
	_ = cmd.MarkFlagRequired("from") // the flag exists
	return cmd
}
