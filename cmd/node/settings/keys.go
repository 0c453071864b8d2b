package settings

import (
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/cmd/node/server"
)

// Log is how a node logs.
type Log struct {
	Level string
	JSON  bool
}

// key is one thing that can be configured. Its usage is said in one place: here.
type key struct {
	section string
	add     func(f *pflag.FlagSet, c *server.Config, l *Log)
	name    string
}

// The sections of the documentation.
const (
	sectionIdentity = "Identity"
	sectionNetwork  = "Network"
	sectionData     = "Storage"
	sectionCluster  = "Cluster"
	sectionOutage   = "Database outages"
	sectionMoney    = "Money"
	sectionCalls    = "Calls"
	sectionAudio    = "Conference audio"
	sectionRecord   = "Recordings"
	sectionSpeech   = "Speech recognition"
	sectionPeople   = "Portal sign-in and e-mail"
	sectionObserve  = "Tracing and SIP capture"
	sectionLog      = "Logs"
)

// keys are all of them, in the order of the documentation. A new one goes here and
// nowhere else.
func keys() []key {
	text := func(section, name, usage string, of func(*server.Config) *string) key {
		return key{section: section, name: name, add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			v := of(c)
			f.StringVar(v, name, *v, usage)
		}}
	}
	number := func(section, name, usage string, of func(*server.Config) *int) key {
		return key{section: section, name: name, add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			v := of(c)
			f.IntVar(v, name, *v, usage)
		}}
	}
	duration := func(section, name, usage string, of func(*server.Config) *time.Duration) key {
		return key{section: section, name: name, add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			v := of(c)
			f.DurationVar(v, name, *v, usage)
		}}
	}
	return []key{
		text(sectionIdentity, "site", "name of the node's `SITE`; the nodes of a site share a fast network",
			func(c *server.Config) *string { return &c.Site }),
		text(sectionIdentity, "node", "`NAME` of the node, unique across all sites; it must not change while the node has data",
			func(c *server.Config) *string { return &c.Node }),

		text(sectionNetwork, "sip", "`HOST:PORT` for SIP over UDP and TCP. The host is advertised in SIP and SDP, so callers must be "+
			"able to reach it. For dual stack name one address of each family, such as 192.0.2.10:5060,[2001:db8::10]:5060; other "+
			"nodes use the first", func(c *server.Config) *string { return &c.SIP }),
		number(sectionNetwork, "sip-tls", "`PORT` for SIP over TLS on the hosts of sip, usually 5061. 0: none; conclave dev then "+
			"uses 5061 if sip has 5060", func(c *server.Config) *int { return &c.SIPTLS.Port }),
		text(sectionNetwork, "sip-tls-cert", "`FILE,...` with PEM certificates for SIP over TLS, each with its chain. A peer gets "+
			"the one for the name that it requests (SNI), or else the first. The node reloads them while it runs. Empty: tls-cert",
			func(c *server.Config) *string { return &c.SIPTLS.Cert }),
		text(sectionNetwork, "sip-tls-key", "`FILE,...` with the keys of sip-tls-cert, in the same order",
			func(c *server.Config) *string { return &c.SIPTLS.Key }),
		text(sectionNetwork, "sip-tls-ca", "`FILE` with PEM certificates of carriers, or of CAs that sign only for carriers. Peers "+
			"that present such a certificate match call rules with the transport mtls. Empty: none",
			func(c *server.Config) *string { return &c.SIPTLS.CA }),
		text(sectionNetwork, "sip-tls-roots", "`FILE` with PEM certificates of private CAs for the hosts that the node calls over "+
			"TLS, besides the system's CAs and sip-tls-ca. Empty: none", func(c *server.Config) *string { return &c.SIPTLS.Roots }),
		{section: sectionNetwork, name: "sip-tls-wildcards", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.SIPTLS.Wildcards, "sip-tls-wildcards", c.SIPTLS.Wildcards, "accept wildcard certificates from all hosts "+
				"that the node calls over TLS; false: refuse them, as RFC 5922 requires")
		}},
		text(sectionNetwork, "ims-peers", "`HOSTS` of the S-CSCFs that use the cluster as an IMS application server: networks, addresses "+
			"and names, separated by commas. Their calls must come from there, and return there. Empty: P-Served-User is ignored",
			func(c *server.Config) *string { return &c.Calls.IMSPeers }),
		text(sectionNetwork, "public", "public `ADDRESS` of this machine behind a 1:1 NAT, as on AWS and GCP, or one of each family, "+
			"separated by a comma; the NAT must keep the port numbers of sip and rtp. It is advertised instead of the host of sip, "+
			"except to callers with a private address, which count as inside the machine's network, like other nodes. Empty: no NAT",
			func(c *server.Config) *string { return &c.Public }),
		text(sectionNetwork, "rtp",
			"`FROM-TO`: RTP port range on the hosts of sip. Calls share the ports: 8 are enough for audio, unless gateways send all calls "+
				"from one port. Video needs 16, and over 64 for SIP phones",
			func(c *server.Config) *string { return &c.Media.RTP }),
		text(sectionNetwork, "http", "`HOST:PORT` for the API, the portal, health checks and metrics",
			func(c *server.Config) *string { return &c.Web.HTTP }),
		text(sectionNetwork, "tls-cert", "`FILE` with the PEM certificate and its chain; http then serves HTTPS. The node reloads it "+
			"while it runs. Empty: plain HTTP, which exposes tokens and access codes on the network",
			func(c *server.Config) *string { return &c.Web.TLSCert }),
		text(sectionNetwork, "tls-key", "`FILE` with the key of tls-cert, in PEM", func(c *server.Config) *string { return &c.Web.TLSKey }),
		text(sectionNetwork, "trusted-proxies", "`NETWORK,...` or addresses of reverse proxies in front of http. Their X-Forwarded-For and "+
			"X-Forwarded-Proto give a client's address and scheme. Empty: these headers are not believed",
			func(c *server.Config) *string { return &c.Web.TrustedProxies }),
		text(sectionNetwork, "turn", "`URL,...` of TURN servers for browsers whose networks block UDP, such as "+
			"turns:turn.example:443. Empty: none", func(c *server.Config) *string { return &c.Calls.TURN }),
		text(sectionNetwork, "turn-secret-file", "`FILE` with the TURN servers' shared secret: static-auth-secret in coturn",
			func(c *server.Config) *string { return &c.Calls.TURNSecretFile }),
		text(sectionNetwork, "monitoring", "`HOST:PORT` for health checks and metrics only (/healthz, /readyz, /metrics), over plain "+
			"HTTP and without a token: keep it inside your network. Empty: they are served at http",
			func(c *server.Config) *string { return &c.Web.Monitoring }),
		text(sectionNetwork, "profiling", "`HOST:PORT` for Go's profiles (go tool pprof http://HOST:PORT/debug/pprof/profile); it "+
			"has no authentication: keep it on 127.0.0.1. Empty: none", func(c *server.Config) *string { return &c.Web.Profiling }),
		{section: sectionNetwork, name: "webhook-private", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Integrations.WebhookPrivate, "webhook-private", c.Integrations.WebhookPrivate, "allow the URLs of customers' webhooks and "+
				"applications to be in private networks or on this machine, and to lack TLS; false: public addresses with TLS only")
		}},

		text(sectionData, "data", "`DIRECTORY` for the node's data", func(c *server.Config) *string { return &c.DataDir }),
		text(sectionData, "store", "`URL` of the database that all nodes share, such as postgresql://conclave@db.example/conclave; "+
			"empty: SQLite in the data directory, for a single node", func(c *server.Config) *string { return &c.Storage.Store }),
		text(sectionData, "store-file", "`FILE` with the database URL, which keeps its password out of the process list",
			func(c *server.Config) *string { return &c.Storage.StoreFile }),
		text(sectionData, "store-region", "CockroachDB `REGION` of the node, for a multi-region database; the same at all nodes of a "+
			"site. The database URL must name a CockroachDB node in that region. conclave init then places tables and rows where "+
			"they are used. Empty: the database has no regions", func(c *server.Config) *string { return &c.Storage.StoreRegion }),
		number(sectionData, "audit-retention", "`DAYS` to keep audit trail entries; the same at all nodes. 0: for ever",
			func(c *server.Config) *int { return &c.Storage.AuditRetention }),
		text(sectionData, "prompts", "`DIRECTORY` with your own prompts: en/enter-code.wav replaces that prompt, de/... adds a "+
			"language, numbers/NUMBER/en/... and customers/ID/en/... apply to one number or customer. Empty: prompts in the data "+
			"directory, where conclave prompts build puts them", func(c *server.Config) *string { return &c.Calls.Prompts }),

		duration(sectionOutage, "store-timeout", "`TIME` after which a database query during call setup times out, 50ms to 5s, and "+
			"above three round trips. If a ping takes as long, calls continue without the database. "+
			"Its former name, store-patience, still works",
			func(c *server.Config) *time.Duration { return &c.Storage.Timeout }),
		text(sectionOutage, "offline-credit", "`AMOUNT` that each account may spend at this site while the database is unavailable, in "+
			"the account's currency, and at most its last known funds; the balance may fall below the credit limit by as much. "+
			"auto: a quarter of these funds, and at least 20.00. The "+
			"same at all nodes of the site, which split it equally; conclave accounts edit overrides it for an account. 0: no stay "+
			"begins, and active stays end when their reservation is used up", func(c *server.Config) *string { return &c.Storage.OfflineCredit }),
		duration(sectionOutage, "copy-max-age", "maximum age (`TIME`) of the local replica; an older one authorizes no calls. 0: no limit",
			func(c *server.Config) *time.Duration { return &c.Storage.CopyMaxAge }),
		number(sectionOutage, "journal-size", "`MEBIBYTES` of disk for records that have not reached the database yet, about 1 kB for "+
			"each call and stay; new calls are refused when it is three quarters full",
			func(c *server.Config) *int { return &c.Storage.JournalSize }),
		duration(sectionOutage, "journal-retention",
			"`TIME` to retain delivered records for replay, within journal-size: a database that loses the commits of no longer than "+
				"this loses no money",
			func(c *server.Config) *time.Duration { return &c.Storage.JournalRetention }),

		text(sectionMoney, "funds-warnings", "`TIME,...` before an account's funds run out at which its participants hear a warning, "+
			"the longest first; empty: no warnings", func(c *server.Config) *string { return &c.Billing.FundsWarnings }),
		text(sectionMoney, "radius-authentication", "`HOST:PORT,...` of RADIUS servers that authorize each stay or call and its duration, "+
			"instead of the local balances; a request fails over to the next server on timeout. Empty: none",
			func(c *server.Config) *string { return &c.Billing.RadiusAuthentication }),
		text(sectionMoney, "radius-accounting", "`HOST:PORT,...` of RADIUS servers that receive accounting for each stay, in "+
			"addition to the local xDRs. Empty: none", func(c *server.Config) *string { return &c.Billing.RadiusAccounting }),
		text(sectionMoney, "radius-secret-file", "`FILE` with the RADIUS shared secret",
			func(c *server.Config) *string { return &c.Billing.RadiusSecretFile }),
		text(sectionMoney, "radius-identifier", "`NAME` of this system towards RADIUS servers (NAS-Identifier); the same at all nodes",
			func(c *server.Config) *string { return &c.Billing.RadiusIdentifier }),
		duration(sectionMoney, "radius-unanswered", "`TIME` that a stay or call may last when all RADIUS servers time out; 0: it "+
			"is refused", func(c *server.Config) *time.Duration { return &c.Billing.RadiusUnanswered }),
		{section: sectionMoney, name: "radius-unsigned", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Billing.RadiusUnsigned, "radius-unsigned", c.Billing.RadiusUnsigned, "accept responses without a Message-Authenticator, as "+
				"old RADIUS servers send them; an on-path attacker can then let anybody in (CVE-2024-3596)")
		}},

		text(sectionCluster, "cluster-dir", "`DIRECTORY` with the node's certificates and secrets, created by conclave cluster add; "+
			"it sets site and node. Empty: a single node", func(c *server.Config) *string { return &c.ClusterDir }),
		text(sectionCluster, "cluster", "`ADDRESS:PORT` for other nodes, the first of four ports: RPC, Raft (TCP), gossip within the "+
			"site and across sites (TCP and UDP); empty: the address of sip and port 7940", func(c *server.Config) *string { return &c.Cluster }),
		text(sectionCluster, "join", "`HOST:PORT,...` of seed nodes, as in their cluster setting; one that answers is enough. Nodes "+
			"also discover one another through the database", func(c *server.Config) *string { return &c.Join }),
		text(sectionCluster, "founders", "`NODE,...` that bootstrap this site's Raft group together, the same list at each of them; "+
			"empty at a node that joins a running site", func(c *server.Config) *string { return &c.Founders }),
		text(sectionCluster, "role", "`ROLE`: all; edge (takes and makes calls, hosts no conference, ignores scanners); or "+
			"processing (makes its calls through an edge of its site, while there is one)", func(c *server.Config) *string { return &c.Role }),

		duration(sectionCluster, "node-timeout", "`TIME` without a response after which another node of the site counts as failed, "+
			"1s to 10s; its calls and conferences then fail over. Raise it for a network with short outages. This and the next two "+
			"settings may differ between nodes while you change them", func(c *server.Config) *time.Duration { return &c.Timing.Node }),
		duration(sectionCluster, "site-timeout", "`TIME` without a response after which another site counts as down, 2s to 1m; "+
			"callers then talk in local conferences. Raise it for links with short outages, or with round trips above 0.4s",
			func(c *server.Config) *time.Duration { return &c.Timing.Site }),
		duration(sectionCluster, "site-hold-down", "`TIME` that a site which was down must respond without a failure before callers "+
			"in a conference are moved back to it, from site-timeout to 1h; it doubles each time the site fails again soon (flap "+
			"damping). New callers go there after a few seconds", func(c *server.Config) *time.Duration { return &c.Timing.Hold }),
		duration(sectionCluster, "stop-timeout", "`TIME` that a stopping node waits for calls that no other node can reach, such as those "+
			"of phones behind a NAT, up to 1h; it then ends them. Docker and Kubernetes must allow 30s more",
			func(c *server.Config) *time.Duration { return &c.Failover.StopTimeout }),
		text(sectionCluster, "service-address", "free `ADDRESS` of the site's network, or one of each family, separated by a comma. The "+
			"node serves SIP over UDP and RTP there, and another node takes it over with its calls. Behind a 1:1 NAT write "+
			"ADDRESS=PUBLIC. It needs CAP_NET_ADMIN and CAP_NET_RAW. Empty: none",
			func(c *server.Config) *string { return &c.Failover.Address }),
		text(sectionCluster, "service-interface", "`NAME` of the network interface for service addresses. Empty: that of the host of sip",
			func(c *server.Config) *string { return &c.Failover.Interface }),
		text(sectionCluster, "service-hook", "`PROGRAM` that is run when a service address comes or goes, to route it in a cloud or by "+
			"BGP. Empty: none", func(c *server.Config) *string { return &c.Failover.Hook }),
		text(sectionCluster, "standby-site", "`SITE` that gets a copy of this site's calls and registrations, and takes them over when "+
			"this site is lost or drains; the same at all nodes of a site. Empty: none",
			func(c *server.Config) *string { return &c.Failover.Standby }),
		text(sectionCluster, "standby-url", "`URL` at which browsers reach the standby site, such as https://b.meet.example.com; several are "+
			"separated by commas. Empty: pages reconnect only to their own address",
			func(c *server.Config) *string { return &c.Failover.StandbyURLs }),
		{section: sectionCluster, name: "standby-addresses", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Failover.StandbyAddresses, "standby-addresses", c.Failover.StandbyAddresses, "the standby site also takes over "+
				"this site's service addresses, and routes them by its service-hook; the same at all nodes of a site")
		}},

		text(sectionCalls, "realm", "`REALM` of digest authentication; it must not change while SIP users have passwords", func(c *server.Config) *string { return &c.Calls.Realm }),
		text(sectionCalls, "phone-server", "`HOST[:PORT]` that phones register with, which is shown with a SIP user's new password. "+
			"Empty: this node's SIP address", func(c *server.Config) *string { return &c.Calls.PhoneServer }),
		number(sectionCalls, "customer-sip-users", "`NUMBER` of SIP users up to which a customer may add its own, at most 1000. "+
			"0: only operators and resellers add and remove SIP users, and reset their passwords",
			func(c *server.Config) *int { return &c.Calls.CustomerSIPUsers }),
		number(sectionCalls, "office-memory", "`MEBIBYTES` for the presence, forwarding, mailboxes and subscriptions of all SIP users of "+
			"the cluster, the same on every node; allow 4 for 1,000 users", func(c *server.Config) *int { return &c.Calls.OfficeMemory }),
		text(sectionCalls, "digest", "`ALGORITHM,...` for digest authentication of SIP users, in the order offered: MD5, SHA-256 or "+
			"SHA-256,MD5. Some phones fail when they are offered SHA-256, and others support only MD5: test yours first",
			func(c *server.Config) *string { return &c.Calls.Digest }),
		text(sectionCalls, "country", "two-letter `COUNTRY`, such as DE or US, of telephone numbers without a country code, whether "+
			"callers send them or users type them; the same at all nodes. Empty: such numbers are compared digit by digit",
			func(c *server.Config) *string { return &c.Calls.Country }),
		number(sectionCalls, "customer-cpu", "`PERCENT` of CPU time for each kind of one customer's work, such as its imports or its "+
			"queries; twice that for API requests and sounds. Above it, that work is throttled while the node has calls. 0: no limit",
			func(c *server.Config) *int { return &c.Media.CustomerCPU }),
		number(sectionCalls, "memory-limit", "`MEBIBYTES` for the node and its child processes; near three quarters of that it collects "+
			"garbage more often. 0: the limit of its cgroup at startup, if any", func(c *server.Config) *int { return &c.Media.MemoryLimit }),
		number(sectionCalls, "max-media-load", "`PERCENT` of CPU time for audio above which new calls are refused with 503, as they "+
			"are while audio is late, so that active calls do not degrade (admission control). 0: never",
			func(c *server.Config) *int { return &c.Media.MaxMediaLoad }),
		number(sectionCalls, "max-video-rate", "`MBIT/S` of video that the node sends before it reduces video; keep it well below the "+
			"capacity of its network, which audio shares. 0: no video", func(c *server.Config) *int { return &c.Media.MaxVideoRate }),
		{section: sectionCalls, name: "load-relief", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Media.LoadRelief, "load-relief", c.Media.LoadRelief, "move calls to other nodes of the site while this one lacks CPU "+
				"time for their audio (load shedding); false: keep them, for example when all nodes share one machine")
		}},
		number(sectionCalls, "max-calls", "maximum `NUMBER` of concurrent calls on the node; more are refused with 503. 0: no limit",
			func(c *server.Config) *int { return &c.Calls.MaxCalls }),
		number(sectionCalls, "max-participants", "maximum `NUMBER` of participants in the node's conferences; further callers hear "+
			"that it is full. 0: no limit", func(c *server.Config) *int { return &c.Calls.MaxParticipants }),
		duration(sectionCalls, "media-timeout", "`TIME` without RTP and RTCP after which a call is released; a caller on hold or "+
			"muted is probed first. 0: never", func(c *server.Config) *time.Duration { return &c.Calls.MediaTimeout }),
		duration(sectionCalls, "max-ring-time", "longest `TIME` that a caller may wait for the other party's answer, 30s to 15m",
			func(c *server.Config) *time.Duration { return &c.Calls.MaxRingTime }),
		text(sectionCalls, "speech", "text-to-speech `COMMAND` or URL for applications, such as \"espeak-ng --stdout -v "+
			"{language}\", or http://HOST/v1/audio/speech?model=MODEL&voice=VOICE. Empty: none; conclave dev uses espeak-ng if it is installed",
			func(c *server.Config) *string { return &c.Integrations.Speech }),
		text(sectionCalls, "speech-key-file", "`FILE` with the API key of the speech server",
			func(c *server.Config) *string { return &c.Integrations.SpeechKeyFile }),
		number(sectionCalls, "events-kept", "`NUMBER` of the site's latest events that the node keeps in memory for readers that "+
			"reconnect; each takes about 500 bytes", func(c *server.Config) *int { return &c.Integrations.EventsKept }),
		duration(sectionCalls, "socket-heartbeat", "`TIME` between heartbeats and pings on the API's WebSocket for commands, at least 1s",
			func(c *server.Config) *time.Duration { return &c.Web.SocketHeartbeat }),
		duration(sectionCalls, "socket-timeout", "`TIME` without a message or pong after which that WebSocket is closed, at least twice "+
			"socket-heartbeat", func(c *server.Config) *time.Duration { return &c.Web.SocketTimeout }),
		text(sectionCalls, "forward-media", "obsolete, and has no effect: the `MODE` of audio between nodes in earlier releases",
			func(c *server.Config) *string { return &c.Media.ForwardMedia }),
		duration(sectionCalls, "heartbeat", "`TIME` between heartbeats in the journal: the maximum error in the end time of a stay "+
			"after a crash. More than 5s counts as 5s", func(c *server.Config) *time.Duration { return &c.Billing.Heartbeat }),

		number(sectionAudio, "max-speakers", "`NUMBER` of callers who are mixed at once when more than twice as many may speak, 1 to "+
			"32: the loudest active speakers. Another caller is heard when one of them pauses, or when clearly louder",
			func(c *server.Config) *int { return &c.Media.MaxSpeakers }),
		{section: sectionAudio, name: "auto-gain", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Media.AutoGain, "auto-gain", c.Media.AutoGain, "automatic gain control: bring speakers to the same loudness, by -6 to "+
				"+15 dB; false: leave their levels unchanged")
		}},
		number(sectionAudio, "comfort-noise", "`LEVEL` of comfort noise in dBm0, -90 to -40, so that a silent conference does not "+
			"sound dead; 0: none", func(c *server.Config) *int { return &c.Media.ComfortNoise }),
		text(sectionAudio, "send-batching", "`MODE` of sending RTP: auto (up to 64 callers in one system call, which costs less CPU: "+
			"sendmmsg or io_uring, whichever is faster here; the log names it) or off (one system call for each)",
			func(c *server.Config) *string { return &c.Media.SendBatching }),

		text(sectionRecord, "recordings", "`DIRECTORY` for recording files, best on a separate disk; empty: recordings in the data directory",
			func(c *server.Config) *string { return &c.Recording.Dir }),
		number(sectionRecord, "recording-retention", "`DAYS` to keep recordings and transcripts, unless their room sets its own "+
			"retention; the same at all nodes. 0: until they are removed", func(c *server.Config) *int { return &c.Recording.Retention }),
		number(sectionRecord, "recording-min-free", "`MEBIBYTES` to leave free on the recording disk; below that, recordings stop "+
			"and calls continue", func(c *server.Config) *int { return &c.Recording.MinFree }),
		number(sectionRecord, "recording-copies", "number of `NODES` that store each finished segment, including its writer, at two "+
			"sites if possible; the same at all nodes. 1: no copies", func(c *server.Config) *int { return &c.Recording.Copies }),
		number(sectionRecord, "recording-copy-rate", "`MEGABITS` per second that the node may use to send recordings to other nodes "+
			"and the bucket",
			func(c *server.Config) *int { return &c.Recording.CopyRate }),
		text(sectionRecord, "recording-bucket", "`URL` of an S3-compatible bucket that finished segments move to, https://HOST/BUCKET or "+
			"https://HOST/BUCKET/PREFIX; the same at all nodes. Empty: they stay on the nodes",
			func(c *server.Config) *string { return &c.Recording.Bucket }),
		text(sectionRecord, "recording-bucket-region", "`REGION` of the bucket; empty: queried from the object store",
			func(c *server.Config) *string { return &c.Recording.BucketRegion }),
		text(sectionRecord, "recording-bucket-key-file", "`FILE` with the key for the bucket, as one line: ACCESS-KEY-ID:SECRET",
			func(c *server.Config) *string { return &c.Recording.BucketKeyFile }),

		text(sectionSpeech, "recognizer", "`URL` or command for captions and speech input: ws://HOST/PATH for jambonz's custom recognizer "+
			"protocol, http://HOST/v1/audio/transcriptions?model=MODEL, or a command that reads WAV and writes text. Set it at every node. "+
			"Empty: none", func(c *server.Config) *string { return &c.Recognition.Recognizer }),
		text(sectionSpeech, "recognizer-key-file", "`FILE` with the API key of that server",
			func(c *server.Config) *string { return &c.Recognition.KeyFile }),
		text(sectionSpeech, "recognizer-fallback", "`URL` or command that takes over when recognizer fails. Empty: none",
			func(c *server.Config) *string { return &c.Recognition.Fallback }),
		text(sectionSpeech, "recognizer-fallback-key-file", "`FILE` with the API key of the fallback",
			func(c *server.Config) *string { return &c.Recognition.FallbackKeyFile }),
		duration(sectionSpeech, "recognizer-timeout", "`TIME` after the end of an utterance at which a recognizer counts as failed",
			func(c *server.Config) *time.Duration { return &c.Recognition.Timeout }),
		duration(sectionSpeech, "recognizer-warm-up", "`TIME` for which a new connection to a WebSocket recognizer may drop audio; the node "+
			"holds it back that long. 0s: the server takes audio at once, and at any speed",
			func(c *server.Config) *time.Duration { return &c.Recognition.WarmUp }),
		number(sectionSpeech, "recognizer-sessions", "maximum `NUMBER` of utterances that the node has recognized at once; one customer "+
			"gets half of them", func(c *server.Config) *int { return &c.Recognition.Sessions }),
		{section: sectionSpeech, name: "recognize-voice-mail", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Recognition.VoiceMail, "recognize-voice-mail", c.Recognition.VoiceMail, "add the text to new messages in "+
				"mailboxes, if there is a recognizer; false: never send voice mail to it")
		}},

		text(sectionPeople, "portal-url", "public `URL` of the portal, such as https://conferences.example.com, for links in e-mails "+
			"and for OpenID Connect; the same at all nodes. Empty: links can be copied, but not sent",
			func(c *server.Config) *string { return &c.Web.PortalURL }),
		text(sectionPeople, "mail-server", "`HOST:PORT` of the SMTP server for outgoing e-mail: implicit TLS on port 465, STARTTLS "+
			"on other ports, no TLS on this machine. Empty: no e-mail is sent", func(c *server.Config) *string { return &c.Integrations.MailServer }),
		text(sectionPeople, "mail-from", "sender `ADDRESS` of e-mails, such as Conclave <conferences@example.com>",
			func(c *server.Config) *string { return &c.Integrations.MailFrom }),
		text(sectionPeople, "mail-user", "user `NAME` for SMTP authentication; empty: no authentication",
			func(c *server.Config) *string { return &c.Integrations.MailUser }),
		text(sectionPeople, "mail-password-file", "`FILE` with the password for SMTP authentication",
			func(c *server.Config) *string { return &c.Integrations.MailPasswordFile }),
		number(sectionPeople, "mail-per-day", "`NUMBER` of e-mails that one customer may send through this node in a day",
			func(c *server.Config) *int { return &c.Integrations.MailPerDay }),
		{section: sectionPeople, name: "mail-plain", add: func(f *pflag.FlagSet, c *server.Config, _ *Log) {
			f.BoolVar(&c.Integrations.MailPlain, "mail-plain", c.Integrations.MailPlain,
				"send e-mail without TLS, which exposes sign-in links on the network: "+
					"for a server without TLS in your own network")
		}},
		text(sectionPeople, "oidc-issuer", "issuer `URL` of an OpenID Connect provider for sign-in, exactly as the provider gives "+
			"it, such as https://login.example.com. The redirect URI is portal-url followed by /console/. Empty: none",
			func(c *server.Config) *string { return &c.Web.OIDCIssuer }),
		text(sectionPeople, "oidc-client-id", "the portal's client `ID` at the provider",
			func(c *server.Config) *string { return &c.Web.OIDCClientID }),
		text(sectionPeople, "oidc-client-secret-file", "`FILE` with the portal's client secret at the provider",
			func(c *server.Config) *string { return &c.Web.OIDCClientSecretFile }),
		text(sectionPeople, "oidc-name", "`NAME` of the provider on the button \"Sign in with NAME\"; empty: the host of the issuer", func(c *server.Config) *string { return &c.Web.OIDCName }),
		text(sectionPeople, "oidc-scopes", "`SCOPES` to request besides openid, separated by spaces; most providers need none",
			func(c *server.Config) *string { return &c.Web.OIDCScopes }),

		text(sectionObserve, "traces", "`URL` of an OpenTelemetry collector for OTLP over HTTP, such as http://127.0.0.1:4318; each "+
			"call becomes a trace with the call's id. Empty: none", func(c *server.Config) *string { return &c.Observers.Traces }),
		number(sectionObserve, "traces-percent", "`PERCENT` of calls to trace, 1 to 100; the same at all nodes",
			func(c *server.Config) *int { return &c.Observers.TracesPercent }),
		text(sectionObserve, "hep", "`HOST:PORT` of a capture server, such as Homer, that gets a copy of all SIP by HEPv3 over UDP, "+
			"with the DTMF digits in INFO masked. Empty: none", func(c *server.Config) *string { return &c.Observers.HEP }),
		number(sectionObserve, "hep-agent", "capture agent id (`NUMBER`) of the node, which the capture server shows",
			func(c *server.Config) *int { return &c.Observers.HEPAgent }),
		text(sectionObserve, "hep-key-file", "`FILE` with the capture server's authentication key; empty: none",
			func(c *server.Config) *string { return &c.Observers.HEPKeyFile }),

		{section: sectionLog, name: "log-level", add: func(f *pflag.FlagSet, _ *server.Config, l *Log) {
			f.StringVar(&l.Level, "log-level", l.Level, "`LEVEL`: trace, debug, info, warn or error")
		}},
		{section: sectionLog, name: "log-json", add: func(f *pflag.FlagSet, _ *server.Config, l *Log) {
			f.BoolVar(&l.JSON, "log-json", l.JSON, "write log lines as JSON objects")
		}},
	}
}

// formerNames maps each renamed key to its former name, which still works as a flag, in the
// environment and in the file.
var formerNames = map[string]string{"store-timeout": "store-patience"}

// currentName translates the former name of a key, and leaves all other names unchanged.
func currentName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	for current, former := range formerNames {
		if name == former {
			return pflag.NormalizedName(current)
		}
	}
	return pflag.NormalizedName(name)
}

// Bind adds flags for the keys of these names, or for all if none is named. The values
// that c and l have are the defaults.
func Bind(f *pflag.FlagSet, c *server.Config, l *Log, names ...string) {
	f.SortFlags = false
	f.SetNormalizeFunc(currentName)
	for _, k := range keys() {
		if len(names) == 0 || slices.Contains(names, k.name) {
			k.add(f, c, l)
		}
	}
}
