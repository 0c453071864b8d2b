package store

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Coordinates are a point in degrees (WGS 84). The zero value means that it is unknown: devices without a fix report that point.
type Coordinates struct{ Latitude, Longitude float64 }

// IsZero reports whether the point is unknown.
func (c Coordinates) IsZero() bool { return c == Coordinates{} }

// IsValid reports whether the point is on the globe.
func (c Coordinates) IsValid() bool {
	return math.Abs(c.Latitude) <= 90 && math.Abs(c.Longitude) <= 180
}

// String returns the latitude and the longitude with a space between them, as GML and maps take them.
func (c Coordinates) String() string {
	return strconv.FormatFloat(c.Latitude, 'f', -1, 64) + " " + strconv.FormatFloat(c.Longitude, 'f', -1, 64)
}

func (c Coordinates) validate() error {
	if !c.IsValid() {
		return refusal.Mark(invalid("coordinates", c, "write the latitude from -90 to 90, and then the longitude from -180 to 180"),
			"coordinates", "coordinates")
	}
	return nil
}

// CarrierIDs are the ids under which a location is registered with the carrier of emergency calls. Their JSON is the stored format, and
// that between nodes.
type CarrierIDs struct {
	// Location names the address. It may be a URI.
	Location string `json:"Location,omitempty"`
	// Endpoint names the caller at that address, for a carrier that does not go by the caller ID. It needs a Location.
	Endpoint string `json:"Endpoint,omitempty"`
}

// Both ids go into SIP headers as they are.
var (
	locationID = regexp.MustCompile(`^[\w.~:/?&=%@+;#-]{0,200}$`)
	endpointID = regexp.MustCompile(`^[\w.~+-]{0,64}$`)
)

func (ids CarrierIDs) validate() error {
	switch {
	case !locationID.MatchString(ids.Location):
		return invalid("location id", fmt.Sprintf("%.40s", ids.Location), "copy the carrier's id or URI, without spaces and up to 200 characters")
	case strings.HasPrefix(strings.ToLower(ids.Location), "cid:"):
		return invalid("location id", fmt.Sprintf("%.40s", ids.Location), "a cid: URI names a part of one message; copy the carrier's id or URI")
	case !endpointID.MatchString(ids.Endpoint):
		return refusal.Mark(invalid("endpoint id",
			fmt.Sprintf("%.40s", ids.Endpoint), "copy the carrier's id, of up to 64 letters, digits and . _ ~ + -"), "locationId", "required")
	case ids.Endpoint != "" && ids.Location == "":
		return invalid("endpoint id", ids.Endpoint, "give the location id too")
	}
	return nil
}
