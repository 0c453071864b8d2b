package settings

import (
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/server"
)

// Log is how a node logs.
type Log struct {
	Level string
	JSON  bool
}

// key is one thing that can be configured. Its usage is said in one place: here.
type key struct {
	section string
	name    string
	value   any // a pointer to its field
	usage   string
}

// add defines the key's flag, with the field's present value as its default.
func (k key) add(f *pflag.FlagSet) {
	switch v := k.value.(type) {
	case *string:
		f.StringVar(v, k.name, *v, k.usage)
	case *int:
		f.IntVar(v, k.name, *v, k.usage)
	case *bool:
		f.BoolVar(v, k.name, *v, k.usage)
	case *time.Duration:
		f.DurationVar(v, k.name, *v, k.usage)
	default:
		panic("the setting " + k.name + " has a type without a flag")
	}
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
func keys(c *server.Config, l *Log) []key {
	return []key{
		{sectionIdentity, "site", &c.Site, "name of the node's `SITE`; the nodes of a site share a fast network"},
		{sectionIdentity, "node", &c.Node, "`NAME` of the node, unique across all sites; it must not change while the node has data"},

		{sectionNetwork, "sip", &c.SIP, "`HOST:PORT` for SIP over UDP and TCP. The host is advertised in SIP and SDP, so callers must be " +
			"able to reach it. For dual stack name one address of each family, such as 192.0.2.10:5060,[2001:db8::10]:5060; other nodes " +
			"use the first"},
		{sectionNetwork, "sip-tls", &c.SIPTLS.Port,
			"`PORT` for SIP over TLS on the hosts of sip, usually 5061. 0: none; conclave dev then uses 5061 if sip has 5060"},
		{sectionNetwork, "sip-tls-cert", &c.SIPTLS.Cert, "`FILE,...` with PEM certificates for SIP over TLS, each with its chain. A peer " +
			"gets the one for the name that it requests (SNI), or else the first. The node reloads them while it runs. Empty: that of HTTPS"},
		{sectionNetwork, "sip-tls-key", &c.SIPTLS.Key, "`FILE,...` with the keys of sip-tls-cert, in the same order"},
		{sectionNetwork, "sip-tls-ca", &c.SIPTLS.CA, "`FILE` with PEM certificates of carriers, or of CAs that sign only for carriers. " +
			"Peers that present such a certificate match call rules with the transport mtls. Empty: none"},
		{sectionNetwork, "sip-tls-roots", &c.SIPTLS.Roots, "`FILE` with PEM certificates of private CAs for the hosts that the node " +
			"calls over TLS, besides the system's CAs and sip-tls-ca. Empty: none"},
		{sectionNetwork, "sip-tls-wildcards", &c.SIPTLS.Wildcards,
			"accept wildcard certificates from all hosts that the node calls over TLS; false: refuse them, as RFC 5922 requires"},
		{sectionNetwork, "sip-tls-any-usage", &c.SIPTLS.AnyUsage, "`HOST,...` that the node calls over TLS, and that accept a client " +
			"certificate without the usage clientAuth. Name each as its own certificate does. Empty: none gets such a certificate"},
		{sectionNetwork, "ims-peers", &c.Calls.IMSPeers, "`HOSTS` of the S-CSCFs that use the cluster as an IMS application server: " +
			"networks, addresses and names, separated by commas. Their calls must come from there, and return there. Empty: " +
			"P-Served-User is ignored"},
		{sectionNetwork, "public", &c.Public, "public `ADDRESS` of this machine behind a 1:1 NAT, as on AWS and GCP, or one of each " +
			"family, separated by a comma; the NAT must keep the port numbers of sip and rtp. It is advertised instead of the host of " +
			"sip, except to callers with a private address, which count as inside the machine's network, like other nodes. Empty: no NAT"},
		{sectionNetwork, "rtp", &c.Media.RTP, "`FROM-TO`: RTP port range on the hosts of sip. Calls share the ports: 8 are enough for " +
			"audio, unless gateways send all calls from one port. Video needs 16, and over 64 for SIP phones"},
		{sectionNetwork, "http", &c.Web.HTTP, "`HOST:PORT` for the API, the portal, health checks and metrics"},
		{sectionNetwork, "domain", &c.Web.Certificate.Domain,
			"DNS `NAME` whose port 443 leads to the nodes. They get and renew its certificate, which " +
				"accepts the CA's terms. It changes the defaults of http, monitoring, portal-url and sip-tls, and for a single node those of " +
				"sip, public, phone-server and device-servers. Empty: none"},
		{sectionNetwork, "acme-directory", &c.Web.Certificate.ACMEDirectory, "`URL` of the ACME CA for domain"},
		{sectionNetwork, "acme-roots", &c.Web.Certificate.ACMERoots,
			"`FILE` with the PEM certificates that verify acme-directory. Empty: the system's CAs"},
		{sectionNetwork, "self-signed", &c.Web.Certificate.SelfSigned,
			"serve HTTPS with a self-signed certificate, for a LAN without a domain. It " +
				"changes the defaults of http (port 8443), portal-url, sip and sip-tls"},
		{sectionNetwork, "tls-cert", &c.Web.Certificate.TLSCert,
			"`FILE` with the PEM certificate and its chain; http then serves HTTPS. The node " +
				"reloads it while it runs. Empty: plain HTTP, which exposes tokens and access codes on the network"},
		{sectionNetwork, "tls-key", &c.Web.Certificate.TLSKey, "`FILE` with the key of tls-cert, in PEM"},
		{sectionNetwork, "trusted-proxies", &c.Web.TrustedProxies, "`NETWORK,...` or addresses of reverse proxies in front of http. " +
			"Their X-Forwarded-For and X-Forwarded-Proto give a client's address and scheme. Empty: these headers are not believed"},
		{sectionNetwork, "turn", &c.Calls.TURN,
			"`URL,...` of TURN servers for browsers whose networks block UDP, such as turns:turn.example:443, or none. " +
				"Empty: the node's own, on its HTTPS port"},
		{sectionNetwork, "turn-secret-file", &c.Calls.TURNSecretFile,
			"`FILE` with the TURN servers' shared secret: static-auth-secret in coturn"},
		{sectionNetwork, "monitoring", &c.Web.Monitoring, "`HOST:PORT` for health checks and metrics only (/healthz, /readyz, /metrics), " +
			"over plain HTTP and without a token: keep it inside your network. Empty: they are served at http"},
		{sectionNetwork, "profiling", &c.Web.Profiling, "`HOST:PORT` for Go's profiles (go tool pprof " +
			"http://HOST:PORT/debug/pprof/profile); it has no authentication: keep it on 127.0.0.1. Empty: none"},
		{sectionNetwork, "webhook-private", &c.Integrations.WebhookPrivate, "allow the URLs of customers' webhooks and applications to " +
			"be in private networks or on this machine, and to lack TLS; false: public addresses with TLS only"},

		{sectionData, "data", &c.DataDir, "`DIRECTORY` for the node's data"},
		{sectionData, "store", &c.Storage.Store, "`URL` of the database that all nodes share, such as " +
			"postgresql://conclave@db.example/conclave; empty: SQLite in the data directory, for a single node"},
		{sectionData, "store-file", &c.Storage.StoreFile, "`FILE` with the database URL, which keeps its password out of the process list"},
		{sectionData, "store-region", &c.Storage.StoreRegion, "CockroachDB `REGION` of the node, for a multi-region database; the same " +
			"at all nodes of a site. The database URL must name a CockroachDB node in that region. conclave init then places tables and " +
			"rows where they are used. Empty: the database has no regions"},
		{sectionData, "audit-retention", &c.Storage.AuditRetention,
			"`DAYS` to keep audit trail entries; the same at all nodes. 0: for ever"},
		{sectionData, "prompts", &c.Calls.Prompts, "`DIRECTORY` with your own prompts: en/enter-code.wav replaces that prompt, de/... " +
			"adds a language, numbers/NUMBER/en/... and customers/ID/en/... apply to one number or customer. Empty: prompts in the data " +
			"directory, where conclave prompts build puts them"},

		{sectionOutage, "store-timeout", &c.Storage.Timeout, "`TIME` after which a database query during call setup times out, 50ms to " +
			"5s, and above three round trips. If a ping takes as long, calls continue without the database. Its former name, " +
			"store-patience, still works"},
		{sectionOutage, "offline-credit", &c.Storage.OfflineCredit, "`AMOUNT` that each account may spend at this site while the " +
			"database is unavailable, in the account's currency, and at most its last known funds; the balance may fall below the credit " +
			"limit by as much. auto: a quarter of these funds, and at least 20.00. The same at all nodes of the site, which split it " +
			"equally; conclave accounts edit overrides it for an account. 0: no stay begins, and active stays end when their reservation " +
			"is used up"},
		{sectionOutage, "copy-max-age", &c.Storage.CopyMaxAge,
			"maximum age (`TIME`) of the local replica; an older one authorizes no calls. 0: no limit"},
		{sectionOutage, "journal-size", &c.Storage.JournalSize, "`MEBIBYTES` of disk for records that have not reached the database yet, " +
			"about 1 kB for each call and stay; new calls are refused when it is three quarters full"},
		{sectionOutage, "journal-retention", &c.Storage.JournalRetention, "`TIME` to retain delivered records for replay, within " +
			"journal-size: a database that loses the commits of no longer than this loses no money"},

		{sectionMoney, "funds-warnings", &c.Billing.FundsWarnings,
			"`TIME,...` before an account's funds run out at which its participants hear a warning, the longest first; empty: no warnings"},
		{sectionMoney, "radius-authentication", &c.Billing.RadiusAuthentication, "`HOST:PORT,...` of RADIUS servers that authorize each " +
			"stay or call and its duration, instead of the local balances; a request fails over to the next server on timeout. Empty: " +
			"none"},
		{sectionMoney, "radius-accounting", &c.Billing.RadiusAccounting,
			"`HOST:PORT,...` of RADIUS servers that receive accounting for each stay, in addition to the usage records. Empty: none"},
		{sectionMoney, "radius-secret-file", &c.Billing.RadiusSecretFile, "`FILE` with the RADIUS shared secret"},
		{sectionMoney, "radius-identifier", &c.Billing.RadiusIdentifier,
			"`NAME` of this system towards RADIUS servers (NAS-Identifier); the same at all nodes"},
		{sectionMoney, "radius-unanswered", &c.Billing.RadiusUnanswered,
			"`TIME` that a stay or call may last when all RADIUS servers time out; 0: it is refused"},
		{sectionMoney, "radius-unsigned", &c.Billing.RadiusUnsigned, "accept responses without a Message-Authenticator, as old RADIUS " +
			"servers send them; an on-path attacker can then let anybody in (CVE-2024-3596)"},

		{sectionCluster, "cluster-dir", &c.ClusterDir, "`DIRECTORY` with the node's certificates and secrets, created by conclave " +
			"cluster add; it sets site and node. Empty: a single node"},
		{sectionCluster, "cluster", &c.Cluster, "`ADDRESS:PORT` for other nodes, the first of four ports: RPC, Raft (TCP), gossip within " +
			"the site and across sites (TCP and UDP); empty: the address of sip and port 7940"},
		{sectionCluster, "join", &c.Join, "`HOST:PORT,...` of seed nodes, as in their cluster setting; one that answers is enough. Nodes " +
			"also discover one another through the database"},
		{sectionCluster, "founders", &c.Founders, "`NODE,...` that bootstrap this site's Raft group together, the same list at each of " +
			"them; empty at a node that joins a running site"},
		{sectionCluster, "role", &c.Role, "`ROLE`: all; edge (takes and makes calls, hosts no conference, ignores scanners); or " +
			"processing (makes its calls through an edge of its site, while there is one)"},

		{sectionCluster, "node-timeout", &c.Timing.Node, "`TIME` without a response after which another node of the site counts as " +
			"failed, 1s to 10s; its calls and conferences then fail over. Raise it for a network with short outages. This and the next " +
			"two settings may differ between nodes while you change them"},
		{sectionCluster, "site-timeout", &c.Timing.Site, "`TIME` without a response after which another site counts as down, 2s to 1m; " +
			"callers then talk in local conferences. Raise it for links with short outages, or with round trips above 0.4s"},
		{sectionCluster, "site-hold-down", &c.Timing.Hold, "`TIME` that a site which was down must respond without a failure before " +
			"callers in a conference are moved back to it, from site-timeout to 1h; it doubles each time the site fails again soon (flap " +
			"damping). New callers go there after a few seconds"},
		{sectionCluster, "stop-timeout", &c.Failover.StopTimeout, "`TIME` that a stopping node waits for calls that no other node can " +
			"reach, such as those of phones behind a NAT, up to 1h; it then ends them. Docker and Kubernetes must allow 30s more"},
		{sectionCluster, "service-address", &c.Failover.Address, "free `ADDRESS` of the site's network, or one of each family, separated " +
			"by a comma. The node serves SIP over UDP and RTP there, and another node takes it over with its calls. Behind a 1:1 NAT " +
			"write ADDRESS=PUBLIC. It needs CAP_NET_ADMIN and CAP_NET_RAW. Empty: none"},
		{sectionCluster, "service-interface", &c.Failover.Interface,
			"`NAME` of the network interface for service addresses. Empty: that of the host of sip"},
		{sectionCluster, "service-hook", &c.Failover.Hook,
			"`PROGRAM` that is run when a service address comes or goes, to route it in a cloud or by BGP. Empty: none"},
		{sectionCluster, "standby-site", &c.Failover.Standby, "`SITE` that gets a copy of this site's calls and registrations, and takes " +
			"them over when this site is lost or drains; the same at all nodes of a site. Empty: none"},
		{sectionCluster, "standby-url", &c.Failover.StandbyURLs, "`URL` at which browsers reach the standby site, such as " +
			"https://b.meet.example.com; several are separated by commas. Empty: pages reconnect only to their own address"},
		{sectionCluster, "standby-addresses", &c.Failover.StandbyAddresses, "the standby site also takes over this site's service " +
			"addresses, and routes them by its service-hook; the same at all nodes of a site"},

		{sectionCalls, "realm", &c.Calls.Realm, "`REALM` of digest authentication; it must not change while SIP users have passwords"},
		{sectionCalls, "phone-server", &c.Calls.PhoneServer,
			"`HOST[:PORT]` that phones register with, which is shown with a SIP user's new password. Empty: this node's SIP address"},
		{sectionCalls, "device-servers", &c.Calls.DeviceServers, "`SERVER` that devices are set up for, and after a comma that of a second " +
			"site, such as tls://a.example.com,tls://b.example.com:5061; also udp:// or tcp://. Empty: phone-server by UDP"},
		{sectionCalls, "device-templates", &c.Calls.DeviceTemplates,
			"`DIRECTORY` with templates that override or extend the built-in configuration files of devices. Empty: none"},
		{sectionCalls, "customer-sip-users", &c.Calls.CustomerSIPUsers, "`NUMBER` of SIP users up to which a customer may add its own, " +
			"at most 1000. 0: only operators and resellers add and remove SIP users, and reset their passwords"},
		{sectionCalls, "chat-file-size", &c.Web.ChatFiles.Size, "`MEBIBYTES` that a file in a meeting's chat may have, the same on every " +
			"node; 0: no files"},
		{sectionCalls, "chat-file-space", &c.Web.ChatFiles.Space, "`MEBIBYTES` for those files on the disk of data; a customer may use a " +
			"quarter. They also leave recording-min-free"},
		{sectionCalls, "office-memory", &c.Calls.OfficeMemory, "`MEBIBYTES` for the presence, forwarding, mailboxes and subscriptions of " +
			"all SIP users of the cluster, the same on every node; allow 4 for 1,000 users"},
		{sectionCalls, "digest", &c.Calls.Digest, "`ALGORITHM,...` for digest authentication of SIP users, in the order offered: MD5, " +
			"SHA-256 or SHA-256,MD5. Some phones fail when they are offered SHA-256, and others support only MD5: test yours first"},
		{sectionCalls, "country", &c.Calls.Country, "two-letter `COUNTRY`, such as DE or US, of phone numbers without a country " +
			"code, whether callers send them or users type them; the same at all nodes. Accounts may call it by default. " +
			"Empty: such numbers are compared digit by digit"},
		{sectionCalls, "customer-cpu", &c.Media.CustomerCPU, "`PERCENT` of CPU time for each kind of one customer's work, such as its " +
			"imports or its queries; twice that for API requests and sounds. Above it, that work is throttled while the node has calls. " +
			"0: no limit"},
		{sectionCalls, "memory-limit", &c.Media.MemoryLimit, "`MEBIBYTES` for the node and its child processes; near three quarters of " +
			"that it collects garbage more often. 0: the limit of its cgroup at startup, if any"},
		{sectionCalls, "max-media-load", &c.Media.MaxMediaLoad, "`PERCENT` of CPU time for audio above which new calls are refused with " +
			"503, as they are while audio is late, so that active calls do not degrade (admission control). 0: never"},
		{sectionCalls, "max-video-rate", &c.Media.MaxVideoRate, "`MBIT/S` of video that the node sends before it reduces video; keep it " +
			"well below the capacity of its network, which audio shares. 0: no video"},
		{sectionCalls, "load-relief", &c.Media.LoadRelief, "move calls to other nodes of the site while this one lacks CPU time for " +
			"their audio (load shedding); false: keep them, for example when all nodes share one machine"},
		{sectionCalls, "max-calls", &c.Calls.MaxCalls,
			"maximum `NUMBER` of concurrent calls on the node; more are refused with 503. 0: no limit"},
		{sectionCalls, "max-participants", &c.Calls.MaxParticipants,
			"maximum `NUMBER` of participants in the node's conferences; further callers hear that it is full. 0: no limit"},
		{sectionCalls, "media-timeout", &c.Calls.MediaTimeout,
			"`TIME` without RTP and RTCP after which a call is released, unless the endpoint confirms it by SIP. 0: never"},
		{sectionCalls, "max-ring-time", &c.Calls.MaxRingTime,
			"longest `TIME` that a caller may wait for the other party's answer, 30s to 15m"},
		{sectionCalls, "speech", &c.Integrations.Speech, "text-to-speech `COMMAND` or URL for applications, such as \"espeak-ng --stdout " +
			"-v {language}\", or http://HOST/v1/audio/speech?model=MODEL&voice=VOICE. Empty: none; conclave dev uses espeak-ng if it is " +
			"installed"},
		{sectionCalls, "speech-key-file", &c.Integrations.SpeechKeyFile, "`FILE` with the API key of the speech server"},
		{sectionCalls, "events-kept", &c.Integrations.EventsKept,
			"`NUMBER` of the site's latest events that the node keeps in memory for readers that reconnect; each takes about 500 bytes"},
		{sectionCalls, "socket-heartbeat", &c.Web.SocketHeartbeat,
			"`TIME` between heartbeats and pings on the API's WebSocket for commands, at least 1s"},
		{sectionCalls, "socket-timeout", &c.Web.SocketTimeout,
			"`TIME` without a message or pong after which that WebSocket is closed, at least twice socket-heartbeat"},
		{sectionCalls, "forward-media", &c.Media.ForwardMedia,
			"obsolete, and has no effect: the `MODE` of audio between nodes in earlier releases"},
		{sectionCalls, "heartbeat", &c.Billing.Heartbeat, "`TIME` between heartbeats in the journal: the maximum error in the end time " +
			"of a stay after a crash. More than 5s counts as 5s"},

		{sectionAudio, "max-speakers", &c.Media.MaxSpeakers, "`NUMBER` of callers who are mixed at once when more than twice as many may " +
			"speak, 1 to 32: the loudest active speakers. Another caller is heard when one of them pauses, or when clearly louder"},
		{sectionAudio, "auto-gain", &c.Media.AutoGain,
			"automatic gain control: bring speakers to the same loudness, by -6 to +15 dB; false: leave their levels unchanged"},
		{sectionAudio, "comfort-noise", &c.Media.ComfortNoise,
			"`LEVEL` of comfort noise in dBm0, -90 to -40, so that a silent conference does not sound dead; 0: none"},
		{sectionAudio, "send-batching", &c.Media.SendBatching, "`MODE` of sending RTP: auto (up to 64 callers in one system call, which " +
			"costs less CPU: sendmmsg or io_uring, whichever is faster here; the log names it) or off (one system call for each)"},

		{sectionRecord, "recordings", &c.Recording.Dir,
			"`DIRECTORY` for recording files, best on a separate disk; empty: recordings in the data directory"},
		{sectionRecord, "recording-retention", &c.Recording.Retention, "`DAYS` to keep recordings and transcripts, unless their room " +
			"sets its own retention; the same at all nodes. 0: until they are removed"},
		{sectionRecord, "recording-min-free", &c.Recording.MinFree,
			"`MEBIBYTES` to leave free on the recording disk; below that, recordings stop and calls continue"},
		{sectionRecord, "recording-copies", &c.Recording.Copies, "number of `NODES` that store each finished segment, including its " +
			"writer, at two sites if possible; the same at all nodes. 1: no copies"},
		{sectionRecord, "recording-copy-rate", &c.Recording.CopyRate,
			"`MEGABITS` per second that the node may use to send recordings to other nodes and the bucket"},
		{sectionRecord, "recording-ffmpeg", &c.Recording.FFmpeg,
			"`PROGRAM` that makes one MP4 file of a recording: ffmpeg with libx264. Empty or not installed: other nodes make them"},
		{sectionRecord, "recording-bucket", &c.Recording.Bucket, "`URL` of an S3-compatible bucket that finished segments move to, " +
			"https://HOST/BUCKET or https://HOST/BUCKET/PREFIX; the same at all nodes. Empty: they stay on the nodes"},
		{sectionRecord, "recording-bucket-region", &c.Recording.BucketRegion,
			"`REGION` of the bucket; empty: queried from the object store"},
		{sectionRecord, "recording-bucket-key-file", &c.Recording.BucketKeyFile,
			"`FILE` with the key for the bucket, as one line: ACCESS-KEY-ID:SECRET"},

		{sectionSpeech, "recognizer", &c.Recognition.Recognizer, "`URL` or command for captions and speech input: ws://HOST/PATH for " +
			"jambonz's custom recognizer protocol, http://HOST/v1/audio/transcriptions?model=MODEL, or a command that reads WAV and " +
			"writes text. Set it at every node. Empty: none"},
		{sectionSpeech, "recognizer-key-file", &c.Recognition.KeyFile, "`FILE` with the API key of that server"},
		{sectionSpeech, "recognizer-fallback", &c.Recognition.Fallback,
			"`URL` or command that takes over when recognizer fails. Empty: none"},
		{sectionSpeech, "recognizer-fallback-key-file", &c.Recognition.FallbackKeyFile, "`FILE` with the API key of the fallback"},
		{sectionSpeech, "recognizer-timeout", &c.Recognition.Timeout,
			"`TIME` after the end of an utterance at which a recognizer counts as failed"},
		{sectionSpeech, "recognizer-warm-up", &c.Recognition.WarmUp, "`TIME` for which a new connection to a WebSocket recognizer may " +
			"drop audio; the node holds it back that long. 0s: the server takes audio at once, and at any speed"},
		{sectionSpeech, "recognizer-sessions", &c.Recognition.Sessions,
			"maximum `NUMBER` of utterances that the node has recognized at once; one customer gets half of them"},
		{sectionSpeech, "recognize-voice-mail", &c.Recognition.VoiceMail,
			"add the text to new messages in mailboxes, if there is a recognizer; false: never send voice mail to it"},

		{sectionPeople, "portal-url", &c.Web.PortalURL, "public `URL` of the portal, such as https://conferences.example.com, for links " +
			"in e-mails and for OpenID Connect; the same at all nodes. Empty: links can be copied, but not sent"},
		{sectionPeople, "mail-server", &c.Integrations.MailServer, "`HOST:PORT` of the SMTP server for outgoing e-mail: implicit TLS on " +
			"port 465, STARTTLS on other ports, no TLS on this machine. Empty: no e-mail is sent"},
		{sectionPeople, "mail-from", &c.Integrations.MailFrom, "sender `ADDRESS` of e-mails, such as Conclave <conferences@example.com>"},
		{sectionPeople, "mail-user", &c.Integrations.MailUser, "user `NAME` for SMTP authentication; empty: no authentication"},
		{sectionPeople, "mail-password-file", &c.Integrations.MailPasswordFile, "`FILE` with the password for SMTP authentication"},
		{sectionPeople, "mail-per-day", &c.Integrations.MailPerDay,
			"`NUMBER` of e-mails that one customer may send through this node in a day"},
		{sectionPeople, "mail-plain", &c.Integrations.MailPlain,
			"send e-mail without TLS, which exposes sign-in links on the network: for a server without TLS in your own network"},
		{sectionPeople, "oidc-issuer", &c.Web.OIDC.Issuer, "issuer `URL` of an OpenID Connect provider for sign-in, exactly as the " +
			"provider gives it, such as https://login.example.com. The redirect URI is portal-url followed by /console/. Empty: none"},
		{sectionPeople, "oidc-client-id", &c.Web.OIDC.ClientID, "the portal's client `ID` at the provider"},
		{sectionPeople, "oidc-client-secret-file", &c.Web.OIDC.ClientSecretFile, "`FILE` with the portal's client secret at the provider"},
		{sectionPeople, "oidc-name", &c.Web.OIDC.Name,
			"`NAME` of the provider on the button \"Sign in with NAME\"; empty: the host of the issuer"},
		{sectionPeople, "oidc-scopes", &c.Web.OIDC.Scopes,
			"`SCOPES` to request besides openid, separated by spaces; most providers need none"},

		{sectionObserve, "traces", &c.Observers.Traces, "`URL` of an OpenTelemetry collector for OTLP over HTTP, such as " +
			"http://127.0.0.1:4318; each call becomes a trace with the call's id. Empty: none"},
		{sectionObserve, "traces-percent", &c.Observers.TracesPercent, "`PERCENT` of calls to trace, 1 to 100; the same at all nodes"},
		{sectionObserve, "hep", &c.Observers.HEP, "`HOST:PORT` of a capture server, such as Homer, that gets a copy of all SIP by HEPv3 " +
			"over UDP, with secrets masked. Empty: none"},
		{sectionObserve, "hep-agent", &c.Observers.HEPAgent, "capture agent id (`NUMBER`) of the node, which the capture server shows"},
		{sectionObserve, "hep-key-file", &c.Observers.HEPKeyFile, "`FILE` with the capture server's authentication key; empty: none"},

		{sectionLog, "log-level", &l.Level, "`LEVEL`: trace, debug, info, warn or error"},
		{sectionLog, "log-json", &l.JSON, "write log lines as JSON objects"},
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
	for _, k := range keys(c, l) {
		if len(names) == 0 || slices.Contains(names, k.name) {
			k.add(f)
		}
	}
}
