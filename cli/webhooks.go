package cli

import (
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func webhooksCommand() *cobra.Command {
	return group("webhooks", "Manage the webhooks that notify customers of events, such as a low balance",
		`A webhook sends a customer's events to the customer's URL as signed HTTP requests. Failed
deliveries are retried for about three days. docs/integrator/webhooks.md describes how to write a receiver.

The low-balance threshold is set on the account:
conclave accounts edit ACCOUNT --low-balance AMOUNT.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listWebhooks(c), addWebhook(c), rotateSecret(c), removeWebhook(c), testWebhook(c), deliveries(c)}
		})
}

func listWebhooks(c *connection) *cobra.Command {
	return listCommand(c, "List webhooks", "/webhooks", nil, "ID CUSTOMER URL EVENTS CREATED", func(w v1.Webhook) []any {
		return []any{w.ID, w.CustomerID, w.URL, eventsText(w.Events), w.CreatedAt}
	})
}

func eventsText(events []string) string {
	if len(events) == 0 {
		return "all"
	}
	return strings.Join(events, ",")
}

func addWebhook(c *connection) *cobra.Command {
	var in v1.NewWebhook
	cmd := &cobra.Command{Use: "add URL", Short: "Add a webhook and print its secret, once", Args: cobra.ExactArgs(1),
		Example: "  conclave webhooks add https://example.com/conclave --customer Demo\n  conclave accounts edit conf1234 --low-balance 10.00",
		RunE: c.run(func(t task) (err error) {
			in.URL = t.args[0]
			if in.CustomerID, err = t.customer(in.CustomerID); err != nil {
				return err
			}
			return sendAndPrint[v1.WebhookSecret](t, http.MethodPost, "/webhooks", in)
		})}
	return addFlags(cmd, fields.Webhooks, &in)
}

func rotateSecret(c *connection) *cobra.Command {
	overlap := 24 * time.Hour
	cmd := &cobra.Command{Use: "rotate ID", Short: "Rotate a webhook's secret and print the new one, once", Args: cobra.ExactArgs(1),
		Long: `Generates a new secret. During the overlap, requests are also signed with the old one, so that
no event is lost while the receiver switches over.`,
		Example: "  conclave webhooks rotate ID --overlap 48h\n  conclave webhooks rotate ID --overlap 0      (the old secret has " +
			"leaked: it expires at once)",
		RunE: c.run(func(t task) error {
			seconds := int(overlap / time.Second)
			return sendAndPrint[v1.WebhookSecret](t, http.MethodPost, client.Path("webhooks", t.args[0], "secrets"),
				v1.NewSecret{Overlap: &seconds})
		})}
	cmd.Flags().DurationVar(&overlap, "overlap", overlap, "`TIME` that the old secret stays valid, at most 720h; 0: all old secrets "+
		"expire at once")
	return cmd
}

func removeWebhook(c *connection) *cobra.Command {
	return &cobra.Command{Use: "remove ID", Short: "Remove a webhook and its pending events", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("webhooks", t.args[0]), nil, "removed the webhook %s", t.args[0])
		})}
}

func testWebhook(c *connection) *cobra.Command {
	return &cobra.Command{Use: "test ID", Short: "Send a test event", Args: cobra.ExactArgs(1),
		Long: "Sends a test event within seconds. conclave webhooks deliveries shows the outcome.",
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.Delivery](t, http.MethodPost, client.Path("webhooks", t.args[0], "tests"), nil)
		})}
}

func deliveries(c *connection) *cobra.Command {
	return &cobra.Command{Use: "deliveries ID", Short: "List a webhook's delivered and pending events, and the last errors",
		Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			list := client.List[v1.Delivery](t, t.node, client.Path("webhooks", t.args[0], "deliveries"), nil)
			return table(t.printer, list, "EVENT TYPE AT STATE ATTEMPTS NEXT ENDED ERROR", func(d v1.Delivery) []any {
				return []any{d.ID, d.Type, d.At, d.State, d.Attempts, d.Next, d.EndedAt, d.Error}
			})
		})}
}
