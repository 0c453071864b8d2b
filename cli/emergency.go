package cli

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

func emergencyCommand() *cobra.Command {
	return group("emergency", "Manage a customer's locations and front desk for emergency calls",
		"Emergency calls connect once the operator has added a route with conclave routes add --kind emergency.",
		func(c *connection) []*cobra.Command {
			show := &cobra.Command{Use: "show CUSTOMER", Short: "Show a customer's locations and front desk", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					v, err := client.Get[v1.Office](t, t.node, client.Path("customers", t.args[0], "office"), nil)
					if err != nil {
						return err
					}
					return printEmergency(t.printer, v.Emergency)
				})}
			desk := &cobra.Command{Use: "front-desk CUSTOMER USER,...", Short: "Set the SIP users who are told of emergency calls",
				Example: "  conclave emergency front-desk Acme alice,bob\n  conclave emergency front-desk Acme \"\"", Args: cobra.ExactArgs(2),
				RunE: c.run(func(t task) error {
					return editEmergency(t, v1.EmergencyEdit{FrontDesk: new(strings.Fields(strings.ReplaceAll(t.args[1], ",", " ")))})
				})}
			remove := &cobra.Command{Use: "remove-location CUSTOMER NAME", Short: "Remove a location", Args: cobra.ExactArgs(2),
				RunE: c.run(func(t task) error { return editEmergency(t, v1.EmergencyEdit{RemoveLocations: t.args[1:]}) })}
			return []*cobra.Command{show, desk, setLocation(c), remove}
		})
}

func setLocation(c *connection) *cobra.Command {
	var l v1.Location
	var coordinates string
	cmd := &cobra.Command{Use: "set-location CUSTOMER NAME", Short: "Add a location, or replace it", Args: cobra.ExactArgs(2),
		Example: `  conclave emergency set-location Acme "Head office" --country DE --city München --street Marienplatz --house-number 8 --default`,
		RunE: c.run(func(t task) (err error) {
			if l.Coordinates, err = parseCoordinates(coordinates); err != nil {
				return err
			}
			return editEmergency(t, v1.EmergencyEdit{Locations: map[string]v1.Location{t.args[1]: l}})
		})}
	f := cmd.Flags()
	f.StringVar(&l.Country, "country", "", "its two letters, such as DE; required")
	f.StringVar(&l.State, "state", "", "state or province")
	f.StringVar(&l.City, "city", "", "city or town; required")
	f.StringVar(&l.Postcode, "postcode", "", "postal code")
	f.StringVar(&l.Street, "street", "", "street without the house number; required")
	f.StringVar(&l.HouseNumber, "house-number", "", "house number")
	f.StringVar(&l.Floor, "floor", "", "floor of the building")
	f.StringVar(&l.Room, "room", "", "room on that floor")
	f.StringVar(&coordinates, "coordinates", "", "`LATITUDE,LONGITUDE` in degrees, such as 48.1374,11.5755")
	f.StringVar(&l.LocationID, "location-id", "", "the carrier's `ID` or URI of this address, for routes with --location-ids")
	f.StringVar(&l.EndpointID, "endpoint-id", "", "the carrier's `ID` of the callers there, if it needs one")
	f.StringVar(&l.Number, "number", "", "the customer's access `NUMBER` that emergency calls from there present")
	f.StringSliceVar(&l.Networks, "networks", nil, "only for phones whose requests come from these `NETWORK,...`")
	f.StringSliceVar(&l.Users, "users", nil, "only for the phones of these `USER,...`")
	f.BoolVar(&l.Default, "default", false, "also for the phones that match no location")
	return cmd
}

// decimalPair matches two numbers as maps copy them.
var decimalPair = regexp.MustCompile(`^\s*([-+]?\d+\.\d+|[-+]?\d+)(?:\s*[,;]\s*|\s+)([-+]?\d+\.\d+|[-+]?\d+)\s*$`)

// parseCoordinates returns nil for an empty text.
func parseCoordinates(text string) (*v1.Coordinates, error) {
	if text == "" {
		return nil, nil
	}
	pair := decimalPair.FindStringSubmatch(text)
	if pair == nil || !strings.Contains(text, ".") { // 48,137 is one number with a decimal comma
		return nil, fmt.Errorf("--coordinates %q: write latitude and longitude with decimal points, such as 41.8781,-87.6298", text)
	}
	latitude, _ := strconv.ParseFloat(pair[1], 64) // the pattern has checked both
	longitude, _ := strconv.ParseFloat(pair[2], 64)
	return &v1.Coordinates{Latitude: latitude, Longitude: longitude}, nil
}

func editEmergency(t task, edit v1.EmergencyEdit) error {
	var v v1.Office
	err := client.Send(t, t.node, http.MethodPatch, client.Path("customers", t.args[0], "office"), v1.OfficeEdit{Emergency: &edit}, &v)
	if err != nil {
		return err
	}
	return printEmergency(t.printer, v.Emergency)
}

func printEmergency(p printer, v v1.Emergency) error {
	if p.json {
		return p.encode(v)
	}
	w := tabwriter.NewWriter(p.w, 0, 8, 2, ' ', 0)
	if !v.Routed {
		fmt.Fprintln(w, "Emergency calls do not connect: the operator has no route for them.")
	}
	for _, warning := range v.Warnings {
		fmt.Fprintln(w, plain(warning))
	}
	fmt.Fprintf(w, "front desk: %s\n\n", plain(cmp.Or(strings.Join(v.FrontDesk, ", "), "nobody")))
	fmt.Fprintln(w, "LOCATION\tADDRESS\tNUMBER\tNETWORKS\tUSERS\tDEFAULT\tCOORDINATES\tLOCATION-ID\tENDPOINT-ID")
	for _, name := range slices.Sorted(maps.Keys(v.Locations)) {
		l := v.Locations[name]
		address := store.CivicAddress{
			Country: telephone.Region(l.Country), State: l.State, City: l.City, Postcode: l.Postcode, Street: l.Street,
			HouseNumber: l.HouseNumber, Floor: l.Floor, Room: l.Room,
		}
		coordinates := ""
		if l.Coordinates != nil {
			coordinates = store.Coordinates(*l.Coordinates).String()
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%t\t%s\t%s\t%s\n", plain(name), plain(address.String()), l.Number,
			strings.Join(l.Networks, ","), plain(strings.Join(l.Users, ",")), l.Default, coordinates, plain(l.LocationID), plain(l.EndpointID))
	}
	return w.Flush()
}
