package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"github.com/conclave-voice/conclave/api/acmecert"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/ims"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/server/audio"
	"github.com/conclave-voice/conclave/server/callfailover"
	"github.com/conclave-voice/conclave/server/charging"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/integrations"
	"github.com/conclave-voice/conclave/server/listeners"
	"github.com/conclave-voice/conclave/server/observers"
	"github.com/conclave-voice/conclave/server/recordings"
	"github.com/conclave-voice/conclave/server/speech"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/version"
)

// Config configures a node. DevConfig returns the defaults of `conclave dev`, and RunConfig those of `conclave run`.
type Config struct {
	File string // configuration file; empty: none

	Site, Node string
	DataDir    string
	Seed       bool // insert the demo data, once

	Storage      storage.Settings
	Billing      charging.Settings
	Media        audio.Settings
	Recording    recordings.Settings
	Recognition  speech.Settings
	Integrations integrations.Settings
	Observers    observers.Settings
	Web          listeners.Settings

	SIP    string // HOST:PORT, or one of each family, separated by a comma; UDP and TCP
	SIPTLS TLSSettings
	Public string // public addresses behind a NAT, separated by commas
	Calls  CallSettings

	// The node is in a cluster if ClusterDir is set; see package clustering.
	ClusterDir, Cluster, Join, Founders, Role string
	Timing                                    clustering.Timing
	Failover                                  callfailover.Settings
}

// CallSettings are those of the call core and the office. Package settings has their help texts.
type CallSettings struct {
	Realm, Digest, Country, IMSPeers string
	Prompts                          string // a directory; empty: the built-in ones
	TURN, TURNSecretFile             string
	MediaTimeout, MaxRingTime        time.Duration
	MaxCalls, MaxParticipants        int    // 0: no limit
	PhoneServer                      string // empty: the node's SIP address
	DeviceServers, DeviceTemplates   string
	CustomerSIPUsers                 int
	OfficeMemory                     int // MiB
}

// DevConfig returns the defaults of a single-machine system for trials and development.
func DevConfig() Config {
	return Config{
		Site: "local", Node: "node1", DataDir: defaultDataDir(), Seed: true, SIP: loopbackSIP(),
		Storage: storage.Defaults(), Billing: charging.Defaults(), Media: audio.Defaults(), Recording: recordings.Defaults(),
		Recognition: speech.Defaults(), Observers: observers.Settings{TracesPercent: 100},
		Integrations: integrations.Settings{MailPerDay: mail.DefaultPerDay, EventsKept: events.DefaultKeep, WebhookPrivate: true},
		Web: listeners.Settings{HTTP: "127.0.0.1:8080", OpenHTTP: true, SocketHeartbeat: controlsocket.DefaultHeartbeat,
			SocketTimeout: controlsocket.DefaultTimeout, ChatFiles: listeners.DefaultChatFiles(),
			Certificate: listeners.CertificateSource{ACMEDirectory: acmecert.LetsEncrypt}},
		Calls: CallSettings{Realm: "conclave", Digest: "MD5", MediaTimeout: 60 * time.Second, MaxRingTime: callflow.DefaultRingTime,
			CustomerSIPUsers: 100, OfficeMemory: 1024},
		Role: "all", Timing: clustering.DefaultTiming(), Failover: callfailover.Defaults(),
	}
}

// RunConfig returns the defaults of a production node. The SIP address must be added.
func RunConfig() Config {
	c := DevConfig()
	c.SIP, c.Seed, c.Web.OpenHTTP, c.Integrations.WebhookPrivate = "", false, false, false
	c.Media.MaxMediaLoad = 80 // a developer's machine does much else, and audio is late on it at times
	if name, err := os.Hostname(); err == nil {
		c.Node = name
	}
	if os.Geteuid() == 0 {
		c.DataDir = SystemData
	}
	return c
}

// SystemData is the data directory of a node run as a system service.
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

// settings are a Config's parsed values.
type settings struct {
	imsPeers ims.Peers
	sip      []netip.AddrPort // at most one per family; other nodes use the first
	public   addresses.Public
	service  []serviceaddress.Address
	rtpFirst uint16
	rtpLast  uint16
	country  telephone.Country
	dsn      string
	tls      sipTLS
	turn     *turn.Servers
	speech   sounds.Speech
	devices  deviceSettings

	offlineCredit money.Amount
	observers     observers.Checked
	web           listeners.Checked
	digest        []string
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
	if s.country, err = telephone.In(c.Calls.Country); err != nil {
		return s, fmt.Errorf("--country: %w", err)
	}
	if s.imsPeers, err = ims.ParsePeers(c.Calls.IMSPeers); err != nil {
		return s, fmt.Errorf("--ims-peers: %w", err)
	}
	if s.web, err = c.Web.Check(c.DataDir); err != nil {
		return s, err
	}
	if s.tls, err = c.sipTLS(s.web.HTTPS); err != nil {
		return s, err
	}
	if s.devices, err = c.checkDevices(); err != nil {
		return s, err
	}
	if s.turn, err = c.turn(); err != nil {
		return s, err
	}
	if s.speech, err = c.Integrations.Check(c.Seed); err != nil {
		return s, err
	}
	err = cmp.Or(c.checkPhones(), c.Recognition.Check(), c.Media.Check(), c.Recording.Check(), c.Billing.Check(c.Node, c.DataDir))
	if err != nil {
		return s, err
	}
	if c.Calls.OfficeMemory < 256 || c.Calls.OfficeMemory > 65536 {
		return s, fmt.Errorf("--office-memory %d: write 256 to 65536 MiB", c.Calls.OfficeMemory)
	}
	if s.rtpFirst, s.rtpLast, err = c.Media.Ports(); err != nil {
		return s, err
	}
	if c.Site == "" || c.Node == "" {
		return s, fmt.Errorf("--site %q, --node %q: both need a name", c.Site, c.Node)
	}
	if c.ClusterDir == "" && (c.Cluster != "" || c.Join != "" || c.Founders != "") {
		return s, errors.New("--cluster, --join and --founders are for a node of a cluster: name its certificates with --cluster-dir; " +
			"conclave cluster add makes them")
	}
	if c.ClusterDir != "" && c.Storage.Embedded() {
		return s, errors.New("--cluster-dir without --store: the nodes of a cluster share a database; name it, " +
			"such as postgresql://conclave@db.example/conclave")
	}
	if c.Calls.MaxCalls < 0 || c.Calls.MaxParticipants < 0 {
		return s, fmt.Errorf("--max-calls %d, --max-participants %d: neither may be below 0", c.Calls.MaxCalls, c.Calls.MaxParticipants)
	}
	if err := callflow.CheckTimeouts(c.Calls.MediaTimeout, c.Calls.MaxRingTime); err != nil {
		return s, err
	}
	if s.digest, err = screening.ParseAlgorithms(c.Calls.Digest); err != nil {
		return s, fmt.Errorf("--digest: %w", err)
	}
	if s.offlineCredit, err = c.Storage.Check(); err != nil {
		return s, err
	}
	if s.observers, err = c.Observers.Check(); err != nil {
		return s, err
	}
	s.dsn, err = c.DSN()
	return s, err
}

// defaultClusterPort is the first of the ports for other nodes.
const defaultClusterPort = 7940

// clustering returns the cluster's configuration.
func (c Config) clustering(s settings) clustering.Config {
	address := cmp.Or(c.Cluster, netip.AddrPortFrom(s.sip[0].Addr(), defaultClusterPort).String())
	return clustering.Config{Dir: c.ClusterDir, DataDir: filepath.Join(c.DataDir, "cluster"), Address: address,
		Join: c.Join, Founders: c.Founders, Standby: c.Failover.Standby,
		Role: c.Role, SIP: s.sip[0].String(), HTTP: c.Web.HTTP, Capacity: c.Calls.MaxParticipants, Version: version.Number(), Timing: c.Timing}
}

// named returns the configuration with the names from the node's certificate.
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

// DSN returns the address of the database.
func (c Config) DSN() (string, error) { return c.Storage.DSN(c.DataDir) }
