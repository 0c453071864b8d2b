package fields

import "github.com/conclave-voice/conclave/api/v1"

// currency is that of a tariff or a product.
var currency = Field{Path: "currency", Kind: Text, Default: "USD", Flag: "currency", Usage: "three letters (ISO 4217)",
	Control: Control{Label: "Currency", Required: true, Hint: "Such as EUR. It cannot be changed later."}}

// Tariffs is the table of tariffs.
var Tariffs = Table{Name: "tariffs", View: v1.Tariff{}, Requests: []any{v1.NewTariff{}, v1.Rename{}, v1.TariffWaiting{}}, Fields: []Field{
	{Path: "name", Kind: Text, Flag: "name", Control: Control{Label: "Name", Required: true}},
	currency,
	{Path: "waiting", Kind: Enum, Default: "free",
		Flag: "waiting", Usage: "whether guests pay while they wait for their moderator: free, or charged as in the conference",
		Control: Control{Label: "Guests who wait for the moderator",
			Choices: []Choice{{"free", "Are not charged"}, {"charged", "Are charged"}}}},
}}

// Rates is the table of a tariff's rates. The portal has the sections "price", "intervals", "fees", "limits" and "free".
var Rates = Table{Name: "rates", View: v1.Rate{}, Requests: []any{v1.Rate{}}, Fields: []Field{
	{Path: "service", Kind: Enum, Default: "conferencing",
		Flag: "service", Usage: "conferencing, incoming, outgoing, on-net, short, video or transcription",
		Control: Control{Label: "Service", Choices: []Choice{
			{"conferencing", "Conferencing"}, {"incoming", "Inbound calls"}, {"outgoing", "Outbound calls"}, {"on-net", "On-net calls"},
			{"video", "Video"}, {"short", "Short numbers"}, {"transcription", "Transcription"}}}},
	{Path: "prefix", Kind: Phone, Flag: "number", Usage: "only for this `NUMBER` or prefix; for conferencing, that is the access number",
		Control: Control{Label: "Prefix",
			Hint: "With the country code, such as +49 151. For all but outbound calls, that of the access number."}},
	{Path: "from", Kind: Time, Flag: "from"},
	{Path: "name", Kind: Text, Flag: "name", Usage: "`NAME` of the destination, such as Germany Mobile",
		Control: Control{Label: "Destination", Hint: "Such as Germany Mobile. Optional."}},
	{Path: "state", Kind: Enum},
	{Path: "perMinute", Kind: Money, Control: Control{Section: "price", Label: "Price per minute", Required: true}},
	{Path: "firstSeconds", Kind: Int, Default: 60,
		Flag: "first", Usage: "`SECONDS` of the first billing interval, charged as soon as a call begins",
		Control: Control{Section: "intervals", Label: "First interval (s)", Required: true}},
	{Path: "nextSeconds", Kind: Int, Default: 60,
		Flag: "next", Usage: "`SECONDS` of each further billing interval, charged once it has begun",
		Control: Control{Section: "intervals", Label: "Next intervals (s)", Required: true}},
	{Path: "connect", Kind: Money, Flag: "connect", Usage: "connect fee, charged once in addition to the time",
		Control: Control{Section: "fees", Label: "Connection fee"}},
	{Path: "least", Kind: Money, Flag: "least", Usage: "minimum charge per call",
		Control: Control{Section: "limits", Label: "Minimum charge"}},
	{Path: "most", Kind: Money, Flag: "most", Usage: "maximum charge per call; 0: no limit",
		Control: Control{Section: "limits", Label: "Maximum charge"}},
	{Path: "freeSeconds", Kind: Int, Flag: "free", Usage: "`SECONDS` at the beginning that cost nothing",
		Control: Control{Section: "free", Label: "Free time (s)", Hint: "At the start of each call."}},
	{Path: "graceSeconds", Kind: Int, Flag: "grace", Usage: "a call that ends within these `SECONDS` costs nothing at all",
		Control: Control{Section: "free", Label: "Grace time (s)", Hint: "Shorter calls are free."}},
	{Path: "periods", Kind: Objects, Flag: "period"},
	{Path: "zone", Kind: Text, Flag: "zone", Usage: "time `ZONE` of --from and of the periods, such as Europe/Berlin; default: UTC"},
	{Path: "currency", Kind: Text},
	{Path: "scheduled", Kind: Bool},
}}

// Products is the table of products.
var Products = Table{Name: "products", View: v1.Product{}, Requests: []any{v1.PutProduct{}, v1.Rename{}}, Fields: []Field{
	{Path: "name", Kind: Text, Flag: "name", Control: Control{Label: "Name", Required: true}},
	currency,
	{Path: "services", Kind: Objects},
}}
