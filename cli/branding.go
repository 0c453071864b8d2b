package cli

import (
	"errors"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func brandingCommand() *cobra.Command {
	return group("branding", "Manage the name, logo and colour on pages and e-mails",
		`The operator's branding appears on the portal, the meeting pages and e-mails. A customer's replaces it
on the meeting pages of that customer's rooms.`,
		func(c *connection) []*cobra.Command { return []*cobra.Command{showBranding(c), setBranding(c)} })
}

// brandingPath is that of the customer in the arguments, or else of the operator.
func brandingPath(t task) string {
	if len(t.args) == 0 {
		return "/branding"
	}
	return client.Path("customers", t.args[0], "branding")
}

func showBranding(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show [CUSTOMER]", Short: "Show the operator's or a customer's branding", Args: cobra.MaximumNArgs(1),
		RunE: c.run(func(t task) error {
			return getAndPrint[v1.Branding](t, brandingPath(t))
		})}
}

func setBranding(c *connection) *cobra.Command {
	var edit v1.BrandingEdit
	var logo string
	cmd := &cobra.Command{Use: "set [CUSTOMER]", Short: "Change the operator's or a customer's branding", Args: cobra.MaximumNArgs(1),
		Long: "Changes only what the flags name. An empty value removes it.",
		Example: `  conclave branding set --name "Nord Telecom" --colour 1d4ed8 --logo logo.png
  conclave branding set Acme --name Acme --logo ""`,
		RunE: c.run(func(t task) error {
			var v v1.Branding
			changesLogo := given(t, "logo", &logo) != nil
			if edit == (v1.BrandingEdit{}) && !changesLogo {
				return errors.New("nothing to change: give --name, --colour or --logo")
			}
			if err := client.Send(t, t.node, http.MethodPatch, brandingPath(t), edit, &v); err != nil {
				return err
			}
			if changesLogo {
				if err := changeLogo(t, logo, &v); err != nil {
					return err
				}
			}
			return t.one(v)
		})}
	cmd.Flags().StringVar(&logo, "logo", "", "image `FILE`: PNG, JPEG or GIF of up to 2 MiB")
	return editFlags(cmd, fields.Branding, &edit)
}

// changeLogo uploads a file, or removes the logo if the name is empty. It updates v.
func changeLogo(t task, name string, v *v1.Branding) error {
	path := brandingPath(t) + "/logo"
	if name == "" {
		if v.Logo == "" {
			return nil
		}
		v.Logo = ""
		return client.Send(t, t.node, http.MethodDelete, path, nil, nil)
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return t.node.Upload(t, path, nil, file, v)
}
