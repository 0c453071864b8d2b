package cli

import (
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func webhooksCommand() *cobra.Command {
	return group("webhooks", "Have customers told of events, such as a low balance", `A webhook has a customer told of events by signed HTTP requests to an address of theirs.
What is not taken is sent again for some three days. docs/webhooks.md is for whoever writes
the receiver.

The balance that an account's owner is warned at is the account's:
conclave accounts edit ACCOUNT --low-balance AMOUNT.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listWebhooks(c), addWebhook(c), rotateSecret(c), removeWebhook(c), testWebhook(c), deliveries(c)}
		})
}

func listWebhooks(c *connection) *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List webhooks", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			return table(t.printer, client.List[v1.Webhook](t, t.node, "/webhooks", nil), "ID CUSTOMER URL EVENTS CREATED", func(w v1.Webhook) []any {
				return []any{w.ID, w.CustomerID, w.URL, eventsText(w.Events), w.CreatedAt}
			})
		})}
}

func eventsText(events []string) string {
	if len(events) == 0 {
		return "all"
	}
	return strings.Join(events, ",")
}

func addWebhook(c *connection) *cobra.Command {
	var in v1.NewWebhook
	cmd := &cobra.Command{Use: "add URL", Short: "Add a webhook and tell its secret, once", Args: cobra.ExactArgs(1),
		Example: "  conclave webhooks add https://example.com/conclave --customer Demo\n  conclave accounts edit conf1234 --low-balance 10.00",
		RunE: c.run(func(t task) (err error) {
			in.URL = t.args[0]
			if in.CustomerID, err = t.customer(in.CustomerID); err != nil {
				return err
			}
			var v v1.WebhookSecret
			if err := client.Send(t, t.node, http.MethodPost, "/webhooks", in, &v); err != nil {
				return err
			}
			return t.one(v)
		})}
	cmd.Flags().StringVar(&in.CustomerID, "customer", "", "`CUSTOMER` whose events it is told of: id or name; a customer's token needs none")
	cmd.Flags().StringSliceVar(&in.Events, "event", nil, "`TYPE` of the events, such as account.low-balance; may be repeated; left out: those of accounts")
	return cmd
}

func rotateSecret(c *connection) *cobra.Command {
	overlap := 24 * time.Hour
	cmd := &cobra.Command{Use: "rotate ID", Short: "Give a webhook a new secret and tell it, once", Args: cobra.ExactArgs(1),
		Long: `Makes a new secret. Until the overlap is over, requests are signed by the old one too, so that
no event is lost while the receiver changes from one to the other.`,
		Example: "  conclave webhooks rotate ID --overlap 48h\n  conclave webhooks rotate ID --overlap 0      (the old secret is known to others: it ends at once)",
		RunE: c.run(func(t task) error {
			seconds := int(overlap / time.Second)
			var v v1.WebhookSecret
			if err := client.Send(t, t.node, http.MethodPost, client.Path("webhooks", t.args[0], "secrets"), v1.NewSecret{Overlap: &seconds}, &v); err != nil {
				return err
			}
			return t.one(v)
		})}
	cmd.Flags().DurationVar(&overlap, "overlap", overlap, "`TIME` that the old secret stays valid, at most 720h; 0: all old ones end at once")
	return cmd
}

func removeWebhook(c *connection) *cobra.Command {
	return &cobra.Command{Use: "remove ID", Short: "Remove a webhook, and what waits for it", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			if err := client.Send(t, t.node, http.MethodDelete, client.Path("webhooks", t.args[0]), nil, nil); err != nil {
				return err
			}
			t.done("removed the webhook %s", t.args[0])
			return nil
		})}
}

func testWebhook(c *connection) *cobra.Command {
	return &cobra.Command{Use: "test ID", Short: "Send a test event", Args: cobra.ExactArgs(1),
		Long: "Has a test event sent within seconds. conclave webhooks deliveries tells what became of it.",
		RunE: c.run(func(t task) error {
			var v v1.Delivery
			if err := client.Send(t, t.node, http.MethodPost, client.Path("webhooks", t.args[0], "tests"), nil, &v); err != nil {
				return err
			}
			return t.one(v)
		})}
}

func deliveries(c *connection) *cobra.Command {
	return &cobra.Command{Use: "deliveries ID", Short: "List what a webhook was told of, what waits, and the last errors", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			list := client.List[v1.Delivery](t, t.node, client.Path("webhooks", t.args[0], "deliveries"), nil)
			return table(t.printer, list, "EVENT TYPE AT STATE ATTEMPTS NEXT ENDED ERROR", func(d v1.Delivery) []any {
				return []any{d.ID, d.Type, d.At, d.State, d.Attempts, d.Next, d.EndedAt, d.Error}
			})
		})}
}
