package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func productsCommand() *cobra.Command {
	return group("products", "Manage products", `A product assigns tariffs to services. An account with the product pays for these services by
those tariffs, and for everything else by its own tariff.`,
		func(c *connection) []*cobra.Command {
			list := &cobra.Command{Use: "list", Short: "List products", Args: cobra.NoArgs,
				RunE: c.run(func(t task) error {
					names := map[string]string{}
					for tariff, err := range client.List[v1.Tariff](t, t.node, "/tariffs", longPages()) {
						if err != nil {
							return err
						}
						names[tariff.ID] = tariff.Name
					}
					return table(t.printer, client.List[v1.Product](t, t.node, "/products", longPages()), "ID NAME CURRENCY SERVICES",
						func(v v1.Product) []any { return []any{v.ID, v.Name, v.Currency, servicesText(v.Services, names)} })
				})}
			one := resource[v1.Product]{group: "products", one: "product"}
			return []*cobra.Command{list, one.show(c), setProduct(c), one.edit(c), one.removePermanently(c, "A product cannot be removed while an "+
				"account has it: give the account another one, or none, first.")}
		})
}

// servicesText writes services as setProduct reads them, with the names of their tariffs.
func servicesText(services []v1.ProductService, names map[string]string) string {
	var parts []string
	for _, s := range services {
		text := s.Service
		if s.Prefix != "" {
			text += ":" + s.Prefix
		}
		parts = append(parts, text+"="+cmp.Or(names[s.Tariff], s.Tariff))
	}
	return strings.Join(parts, ", ")
}

func setProduct(c *connection) *cobra.Command {
	in := v1.PutProduct{Services: []v1.ProductService{}}
	cmd := &cobra.Command{Use: "set PRODUCT [SERVICE[:NUMBER]=TARIFF ...]", Short: "Add a product, or change its tariffs",
		Args: cobra.MinimumNArgs(1),
		Long: `Sets the product, named by id or name, to exactly these tariffs. A service is conferencing,
incoming, outgoing, on-net, short, video or transcription. With a prefix, the tariff applies only to numbers that begin with it.`,
		Example: `  conclave products set Business conferencing:1866=Toll-free outgoing=Calls --currency EUR
  conclave accounts edit conf1234 --product Business`,
		RunE: c.run(func(t task) error {
			for _, text := range t.args[1:] {
				service, tariff, ok := strings.Cut(text, "=")
				if !ok {
					return fmt.Errorf("%q: write it like conferencing=Standard or conferencing:1866=Toll-free", text)
				}
				name, number, _ := strings.Cut(service, ":")
				in.Services = append(in.Services, v1.ProductService{Service: name, Prefix: number, Tariff: tariff})
			}
			return sendAndPrint[v1.Product](t, http.MethodPut, client.Path("products", t.args[0]), in)
		})}
	return addFlags(cmd, fields.Products, &in)
}
