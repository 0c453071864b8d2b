package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth/openid"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/ims"
	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/cmd/node/callfailover"
	"github.com/conclave-voice/conclave/cmd/node/clustering"
	"github.com/conclave-voice/conclave/cmd/node/devmode"
	"github.com/conclave-voice/conclave/cmd/node/speech"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/telephone"
	"github.com/conclave-voice/conclave/version"
)

// Config is how a node runs. DevConfig gives the defaults of `conclave dev`, RunConfig
// those of `conclave run`.
type Config struct {
	File string // that the configuration was read from; empty: none

	Site, Node string
	DataDir    string // the store, unless Store names another; the lock
	Store      string // a DSN for store/sqlstore; empty: SQLite within DataDir
	StoreFile  string // a file that holds it
	// StoreRegion is that of CockroachDB that the node is in; empty: it has none.
	StoreRegion     string
	SIP             string // HOST:PORT, or one of each family, separated by a comma; UDP and TCP
	SIPTLS          int    // port of SIP over TLS, at the same hosts; 0: none
	SIPTLSCert      string // files with its certificates, separated by commas; empty: TLSCert
	SIPTLSKey       string // and with their keys
	SIPTLSCA        string // file with the authorities of carriers; empty: none
	SIPTLSRoots     string // file with further CAs of the hosts that the node calls; empty: none
	SIPTLSWildcards bool   // those hosts may have wildcard certificates
	Public          string // addresses that a NAT in front gives the node, separated by commas; empty: there is none
	HTTP            string // HOST:PORT
	TLSCert         string // file with the certificate and its chain, for HTTPS there; empty: plain HTTP
	TLSKey          string // file with its key
	TrustedProxies  string // addresses and networks of reverse proxies in front of HTTP, separated by commas
	Monitoring      string // HOST:PORT of health and metrics; empty: that of HTTP
	Profiling       string // HOST:PORT; empty: none
	RTP             string // FROM-TO, on the hosts of SIP
	IMSPeers        string // networks, addresses and names of S-CSCFs, separated by commas
	Realm           string // of digest authentication
	Country         string // two letters: where numbers are from that come without their country; empty: nobody knows
	Prompts         string // directory with the operator's prompts; empty: the built-in ones

	// One of a cluster, if ClusterDir is set; see package clustering.
	ClusterDir string
	Cluster    string
	Join       string
	Founders   string
	Role       string
	Timing     clustering.Timing
	Failover   callfailover.Settings

	Seed     bool // put the demo data in, once
	OpenHTTP bool // the API needs no token from loopback, unless TrustsLoopback says otherwise

	PortalURL        string // that people reach the portal at; empty: not known
	TURN             string // URLs of servers for browsers, separated by commas; empty: none
	TURNSecretFile   string
	MailServer       string // HOST:PORT; empty: no mail is sent
	MailFrom         string
	MailUser         string
	MailPasswordFile string
	MailPlain        bool // without TLS
	MailPerDay       int  // of one customer

	// An OpenID Connect provider that people sign in by; see package api/auth/openid.
	OIDCIssuer           string // URL; empty: there is none
	OIDCClientID         string
	OIDCClientSecretFile string
	OIDCName             string // as people know it; empty: the host of the issuer
	OIDCScopes           string // besides openid, with blanks in between

	PhoneServer      string // HOST or HOST:PORT that phones register with; empty: the node's SIP address
	CustomerSIPUsers int    // up to which a customer adds its own
	OfficeMemory     int    // MiB

	Speech, SpeechKeyFile string // how programs have texts spoken; empty: not at all
	Recognition           speech.Settings
	EventsKept            int
	WebhookPrivate        bool // webhooks may go to private networks and this machine, without TLS

	SocketHeartbeat, SocketTimeout time.Duration // see controlsocket.Config

	Digest string // algorithms by which callers prove passwords, see screening.ParseAlgorithms

	Heartbeat       time.Duration // how far off the end of a stay may be after a crash
	MediaTimeout    time.Duration // a caller whose RTP stops for so long is released; 0: never
	MaxRingTime     time.Duration
	ForwardMedia    string // forwardMedia, or what earlier releases knew besides
	CustomerCPU     int    // percent of the processors' time for each kind of one customer's work; 0: no limit
	MaxVideoRate    int    // Mbit/s; 0: no video
	MaxMediaLoad    int    // percent of the processors' time for audio, above which callers are refused; 0: no limit
	LoadRelief      bool   // calls are given to other nodes while their audio is late here
	MaxCalls        int    // on this node; 0: no limit
	MaxParticipants int    // in conferences on this node; 0: no limit

	MaxSpeakers  int  // of a crowd who are heard at once in a conference
	AutoGain     bool // speakers are brought to one loudness
	ComfortNoise int  // dBm0 under every mix; 0: none

	SendBatching string // of RTP packets: BatchAuto or BatchOff

	StorePatience    time.Duration // for a question on a call's way, until the node goes on without the store
	OfflineCredit    string        // decimal or auto; what an account may use at the site meanwhile beyond what the store knows of
	CopyMaxAge       time.Duration // of the copy that calls are decided by meanwhile; 0: any age
	JournalSize      int           // MiB; bounds what waits for the store
	JournalRetention time.Duration // how long delivered records are kept
	journalGather    time.Duration // how long its records wait for others at a busy node

	FundsWarnings string // times before an account's money ends at which its participants are told

	// External billing by RADIUS; see package billing/radius.
	RadiusAuthentication string        // HOST:PORT,...: asked whether a stay may begin; empty: nobody is
	RadiusAccounting     string        // HOST:PORT,...: told of all stays; empty: nobody is
	RadiusSecretFile     string        // with the secret that is shared with them
	RadiusIdentifier     string        // NAS-Identifier, the same at all nodes
	RadiusUnsigned       bool          // answers without a Message-Authenticator are taken
	RadiusUnanswered     time.Duration // how long a stay may last that no server answered for; 0: it is refused

	// Other systems that see calls.
	Traces        string // URL of an OTLP/HTTP collector; empty: none
	TracesPercent int    // of the calls that it is told of
	HEP           string // HOST:PORT of a capture server; empty: none
	HEPAgent      int    // this node's number there
	HEPKeyFile    string // with the key that it wants; empty: none

	Recordings         string // directory for their files; empty: within DataDir
	RecordingRetention int    // days, where a room says nothing of it; 0: for ever
	RecordingMinFree   int    // MiB that recordings leave free on the disk

	RecordingCopies        int    // nodes that hold each finished segment
	RecordingCopyRate      int    // Mbit/s of copies and uploads from this node
	RecordingBucket        string // URL; empty: recordings stay on the nodes
	RecordingBucketRegion  string
	RecordingBucketKeyFile string

	AuditRetention int // days that the audit trail is kept; 0: for ever
}

// DevConfig is a whole system on one machine, for trying and developing.
func DevConfig() Config {
	return Config{
		Site: "local", Node: "node1", DataDir: defaultDataDir(),
		SIP: loopbackSIP(), HTTP: "127.0.0.1:8080", RTP: "20000-29999", Realm: "conclave", Digest: "MD5", MaxVideoRate: 500,
		Role: "all", Timing: clustering.DefaultTiming(), Seed: true, OpenHTTP: true, WebhookPrivate: true, EventsKept: events.DefaultKeep,
		Recognition: speech.Defaults(), Failover: callfailover.Defaults(),
		SocketHeartbeat: controlsocket.DefaultHeartbeat, SocketTimeout: controlsocket.DefaultTimeout,
		Heartbeat: 5 * time.Second, MediaTimeout: 60 * time.Second, MaxRingTime: callflow.DefaultRingTime, ForwardMedia: forwardMedia, LoadRelief: true,
		MaxSpeakers: mixer.DefaultSpeakers, AutoGain: true, ComfortNoise: -60, SendBatching: BatchAuto,
		StorePatience: time.Second, OfflineCredit: "auto", CopyMaxAge: 24 * time.Hour, JournalSize: 1024,
		journalGather:    100 * time.Millisecond,
		MailPerDay:       mail.DefaultPerDay,
		CustomerCPU:      6,
		CustomerSIPUsers: 100, OfficeMemory: 1024,
		JournalRetention: 48 * time.Hour,
		RecordingCopies:  2, RecordingCopyRate: 50,
		RecordingMinFree: 512, FundsWarnings: "1m,10s", RadiusIdentifier: "conclave", RadiusUnanswered: 10 * time.Minute,
		TracesPercent: 100, AuditRetention: 400,
	}
}

// RunConfig is a node that carriers call. It has no SIP address: that must be named.
func RunConfig() Config {
	c := DevConfig()
	c.SIP, c.Seed, c.OpenHTTP, c.WebhookPrivate = "", false, false, false
	c.MaxMediaLoad = 80 // a developer's machine does much else, and audio is late on it at times
	if name, err := os.Hostname(); err == nil {
		c.Node = name
	}
	if os.Geteuid() == 0 {
		c.DataDir = SystemData
	}
	return c
}

// TrustsLoopback reports whether local processes need no token.
func (c Config) TrustsLoopback() bool {
	return c.OpenHTTP && devmode.Open(c.PortalURL, c.TrustedProxies != "")
}

// SystemData is the data directory of a node that is a service of its machine.
const SystemData = "/var/lib/conclave"

// defaultDataDir is under the user's state directory (XDG base directories).
func defaultDataDir() string {
	if dir := os.Getenv("XDG_STATE_HOME"); dir != "" {
		return filepath.Join(dir, "conclave")
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "conclave-data"
	}
	return filepath.Join(home, ".local", "state", "conclave")
}

// settings are the values of a Config that had to be understood.
type settings struct {
	imsPeers ims.Peers
	sip      []netip.AddrPort // one of each family at most; the first is that which other nodes use
	public   addresses.Public
	service  []serviceaddress.Address
	rtpFirst uint16
	rtpLast  uint16
	country  telephone.Country
	dsn      string
	https    *certfile.Certificate // nil: plain HTTP
	proxies  forwarded.Proxies
	tls      sipTLS
	turn     *turn.Servers
	speech   sounds.Speech

	offlineCredit money.Amount
	policy        billing.Policy
	external      bool // there is an external billing: radius
	radius        radius.Config
	observers     observers
	digest        []string
	provider      *openid.Provider // nil: there is none
}

// check reads the settings; every error names the flag, the value and the fix.
func (c Config) check() (settings, error) {
	var s settings
	var err error
	if s.sip, err = c.listens(); err != nil {
		return s, err
	}
	if s.public, err = c.public(s.sip); err != nil {
		return s, err
	}
	if s.service, err = c.Failover.Check(s.sip, c.ClusterDir != "", c.Role); err != nil {
		return s, err
	}
	if s.country, err = telephone.In(c.Country); err != nil {
		return s, fmt.Errorf("--country: %w", err)
	}
	if s.imsPeers, err = ims.ParsePeers(c.IMSPeers); err != nil {
		return s, fmt.Errorf("--ims-peers: %w", err)
	}
	if _, err = hostPort("--http", c.HTTP); err != nil {
		return s, err
	}
	if s.https, err = c.https(); err != nil {
		return s, err
	}
	if s.proxies, err = forwarded.ParseProxies(c.TrustedProxies); err != nil {
		return s, fmt.Errorf("--trusted-proxies %w", err)
	}
	if s.tls, err = c.sipTLS(s.https); err != nil {
		return s, err
	}
	if s.turn, err = c.turn(); err != nil {
		return s, err
	}
	if s.speech, err = c.speech(); err != nil {
		return s, err
	}
	if err = cmp.Or(c.checkPhones(), c.Recognition.Check()); err != nil {
		return s, err
	}
	if c.OfficeMemory < 256 || c.OfficeMemory > 65536 {
		return s, fmt.Errorf("--office-memory %d: write 256 to 65536 MiB", c.OfficeMemory)
	}
	if c.EventsKept < 1000 || c.EventsKept > 10_000_000 {
		return s, fmt.Errorf("--events-kept %d: write 1000 to 10000000; each event takes about 500 bytes of memory", c.EventsKept)
	}
	if c.SocketHeartbeat < time.Second || c.SocketTimeout < 2*c.SocketHeartbeat {
		return s, fmt.Errorf("--socket-heartbeat %s and --socket-timeout %s: write a heartbeat of at least 1s, and a timeout of at least "+
			"twice that", c.SocketHeartbeat, c.SocketTimeout)
	}
	for flag, value := range map[string]string{"--monitoring": c.Monitoring, "--profiling": c.Profiling} {
		if value == "" {
			continue
		}
		if _, err = hostPort(flag, value); err != nil {
			return s, err
		}
	}
	if s.rtpFirst, s.rtpLast, err = portRange(c.RTP); err != nil {
		return s, err
	}
	if c.Site == "" || c.Node == "" {
		return s, fmt.Errorf("--site %q, --node %q: both need a name", c.Site, c.Node)
	}
	if c.ClusterDir == "" && (c.Cluster != "" || c.Join != "" || c.Founders != "") {
		return s, errors.New("--cluster, --join and --founders are for a node of a cluster: name its certificates with --cluster-dir; " +
			"conclave cluster add makes them")
	}
	if c.ClusterDir != "" && c.Store == "" && c.StoreFile == "" {
		return s, errors.New("--cluster-dir without --store: the nodes of a cluster share a database; name it, " +
			"such as postgresql://conclave@db.example/conclave")
	}
	if c.Heartbeat < 100*time.Millisecond {
		return s, fmt.Errorf("heartbeat %v: at least 100ms", c.Heartbeat)
	}
	if c.MaxCalls < 0 || c.MaxParticipants < 0 {
		return s, fmt.Errorf("--max-calls %d, --max-participants %d: neither may be below 0", c.MaxCalls, c.MaxParticipants)
	}
	if err := callflow.CheckTimeouts(c.MediaTimeout, c.MaxRingTime); err != nil {
		return s, err
	}
	if s.digest, err = screening.ParseAlgorithms(c.Digest); err != nil {
		return s, fmt.Errorf("--digest: %w", err)
	}
	if c.CustomerCPU < 0 || c.CustomerCPU > 100 {
		return s, fmt.Errorf("--customer-cpu %d: write a percentage, 1 to 100, or 0 for no limit", c.CustomerCPU)
	}
	if c.MaxVideoRate < 0 {
		return s, fmt.Errorf("--max-video-rate %d: write Mbit/s, or 0 for no video", c.MaxVideoRate)
	}
	if c.MaxMediaLoad < 0 || c.MaxMediaLoad > 100 {
		return s, fmt.Errorf("--max-media-load %d: write a percentage, 1 to 100, or 0 for no limit", c.MaxMediaLoad)
	}
	if c.MaxSpeakers < 1 || c.MaxSpeakers > 32 {
		return s, fmt.Errorf("--max-speakers %d: write 1 to 32; more than a few simultaneous speakers are unintelligible", c.MaxSpeakers)
	}
	if c.ComfortNoise != 0 && (c.ComfortNoise < -90 || c.ComfortNoise > -40) {
		return s, fmt.Errorf("--comfort-noise %d: write a level in dBm0, -90 to -40, or 0 for none", c.ComfortNoise)
	}
	if c.SendBatching != BatchAuto && c.SendBatching != BatchOff {
		return s, fmt.Errorf("--send-batching %q: write %s (by io_uring, where the machine allows it) or %s",
			c.SendBatching, BatchAuto, BatchOff)
	}
	if !slices.Contains([]string{forwardMedia, "direct", "relay"}, c.ForwardMedia) {
		return s, fmt.Errorf("--forward-media %q: leave it out; it has no effect any more", c.ForwardMedia)
	}
	if c.RecordingRetention < 0 || c.RecordingRetention > maxRetention || c.RecordingMinFree < 0 || c.RecordingMinFree > maxMinFree {
		return s, fmt.Errorf("--recording-retention %d, --recording-min-free %d: write 0 (for ever) to %d days, and 0 to %d MiB",
			c.RecordingRetention, c.RecordingMinFree, maxRetention, maxMinFree)
	}
	if err := c.checkCopies(); err != nil {
		return s, err
	}
	if c.AuditRetention < 0 || c.AuditRetention > maxRetention {
		return s, fmt.Errorf("--audit-retention %d: write 0 (for ever) to %d days", c.AuditRetention, maxRetention)
	}
	if s.offlineCredit, err = c.offline(); err != nil {
		return s, err
	}
	if s.policy, err = c.policy(); err != nil {
		return s, err
	}
	if s.radius, s.external, err = c.radius(); err != nil {
		return s, err
	}
	if s.observers, err = c.observers(); err != nil {
		return s, err
	}
	if s.provider, err = c.provider(); err != nil {
		return s, err
	}
	s.dsn, err = c.DSN()
	return s, err
}

// offline checks how the node goes on without the store, and returns the credit.
func (c Config) offline() (money.Amount, error) {
	switch {
	case c.StorePatience < 50*time.Millisecond || c.StorePatience > 5*time.Second:
		return 0, fmt.Errorf("--store-timeout %v: write 50ms to 5s; callers wait for it", c.StorePatience)
	case c.CopyMaxAge < 0:
		return 0, fmt.Errorf("--copy-max-age %v: write 0 (any age) or more", c.CopyMaxAge)
	case c.JournalRetention < time.Hour:
		return 0, fmt.Errorf("--journal-retention %v: write 1h or more, and more than the age of the backup that you would restore",
			c.JournalRetention)
	case c.JournalSize < minJournal || c.JournalSize > maxJournal:
		return 0, fmt.Errorf("--journal-size %d: write %d to %d MiB", c.JournalSize, minJournal, maxJournal)
	}
	if strings.EqualFold(c.OfflineCredit, "auto") {
		return billing.AutoCredit, nil
	}
	credit, err := money.Parse(c.OfflineCredit)
	if err != nil || credit < 0 {
		return 0, fmt.Errorf("--offline-credit %q: write auto, or an amount of 0 or more such as 20.00", c.OfflineCredit)
	}
	return credit, nil
}

// Bounds of the journal's size, in MiB: four segments, and what is still read in a moment.
const minJournal, maxJournal = 32, 64 << 10

// Bounds of what is said of recordings: a hundred years, and a pebibyte.
const maxRetention, maxMinFree = 36525, 1 << 30

// DSN is where the store is.
func (c Config) DSN() (string, error) {
	switch {
	case c.Store != "" && c.StoreFile != "":
		return "", errors.New("--store and --store-file: give one of them")
	case c.StoreFile != "":
		text, err := os.ReadFile(c.StoreFile)
		if err != nil {
			return "", fmt.Errorf("--store-file: %w", err)
		}
		return strings.TrimSpace(string(text)), nil
	case c.Store != "":
		return c.Store, nil
	}
	return filepath.Join(c.DataDir, "conclave.db"), nil
}

func portRange(value string) (first, last uint16, err error) {
	from, to, ok := strings.Cut(value, "-")
	a, errA := strconv.ParseUint(strings.TrimSpace(from), 10, 16)
	b, errB := strconv.ParseUint(strings.TrimSpace(to), 10, 16)
	if err := errors.Join(errA, errB); !ok || err != nil || a < 1024 || b <= a {
		return 0, 0, fmt.Errorf("--rtp %q: write FROM-TO with two ports from 1024 to 65535, the first the lower, such as 20000-29999",
			value)
	}
	return uint16(a), uint16(b), nil
}

// defaultClusterPort is the first of the ports for other nodes.
const defaultClusterPort = 7940

// clustering is what concerns the cluster.
func (c Config) clustering(s settings) clustering.Config {
	address := c.Cluster
	if address == "" {
		address = netip.AddrPortFrom(s.sip[0].Addr(), defaultClusterPort).String()
	}
	return clustering.Config{Dir: c.ClusterDir, DataDir: filepath.Join(c.DataDir, "cluster"), Address: address,
		Join: c.Join, Founders: c.Founders, Standby: c.Failover.Standby,
		Role: c.Role, SIP: s.sip[0].String(), HTTP: c.HTTP, Capacity: c.MaxParticipants, Version: version.Number(), Timing: c.Timing}
}

// named is the configuration with the names that the node's certificate gives it.
func (c Config) named() (Config, error) {
	if c.ClusterDir == "" {
		return c, nil
	}
	id, err := clustering.Identity(c.ClusterDir)
	if err != nil {
		return c, err
	}
	standard := RunConfig()
	if c.Site != standard.Site && c.Site != id.Site || c.Node != standard.Node && c.Node != id.Node {
		return c, fmt.Errorf("--site %q, --node %q: the certificate in %s is for node %s of site %s; omit both, "+
			"or name another --cluster-dir", c.Site, c.Node, c.ClusterDir, id.Node, id.Site)
	}
	c.Site, c.Node = id.Site, id.Node
	return c, nil
}
