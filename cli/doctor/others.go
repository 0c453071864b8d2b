package doctor

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

const (
	// Clock skew thresholds. Inter-node calls are refused beyond invitetoken.Skew.
	skewWarning, skewError = time.Second, 5 * time.Second
	// renewBefore is how long before expiry a node's certificate should be replaced.
	renewBefore = 30 * 24 * time.Hour
)

// skewLevel returns the severity of a clock offset.
func skewLevel(off time.Duration) Level {
	switch off = off.Abs(); {
	case off > skewError:
		return Error
	case off > skewWarning:
		return Warning
	}
	return OK
}

const clockFix = "synchronise both clocks (NTP): calls between nodes whose clocks are 10 s apart are refused, and stays are charged " +
	"by these clocks"

// database checks the store's availability and latency.
func database(ctx context.Context, p *examination) {
	if p.config.Storage.Embedded() {
		p.add("database", OK, "", "SQLite, in the data directory")
		return
	}
	known, _ := storage.KnownGeneration(p.config.DataDir) // a user who may not read the data directory gets the other checks
	s, err := sqlstore.Open(ctx, p.places.Store, sqlstore.WithGeneration(known))
	if silent := silentServers(err); len(silent) > 0 && (errors.Is(err, store.ErrReadOnly) || errors.Is(err, store.ErrSuperseded)) {
		p.add("database", Error, "check the server and the firewall at "+strings.Join(silent, ", ")+"; if the "+
			"primary is lost, a cluster manager such as Patroni promotes a replica by itself: docs/guides/recover.md",
			"no response from %s, and no other server is the primary: %v", strings.Join(silent, ", "), err)
		return
	}
	if errors.Is(err, store.ErrSuperseded) {
		p.add("database", Error, "point --store to the current primary: docs/operator/database-failover.md", "%v", err)
		return
	}
	if errors.Is(err, store.ErrReadOnly) {
		p.add("database", Error, "name the primary in --store; if it is lost, a cluster manager such as Patroni promotes a replica by "+
			"itself, and without one you do: docs/guides/recover.md", "%v", err)
		return
	}
	if err != nil {
		p.add("database", Error, "check that it is running, that this machine may connect (firewall, pg_hba.conf), and the value of --store",
			"%v", err)
		return
	}
	defer s.Close()
	about, err := s.Server(ctx)
	if err != nil {
		p.add("database", Error, "check the database's log", "%v", err)
		return
	}
	level := OK
	if about.RoundTrip > p.config.Storage.Timeout/3 {
		level = Warning
	}
	p.add("database", level, "name a server nearer to this machine, or set --store-timeout above three round trips",
		"%s answers within %v", about.Version, about.RoundTrip.Round(10*time.Microsecond))
	if about.Admission > p.config.Storage.Timeout {
		p.add("database", Warning, "name a server in the primary region, or raise --store-timeout",
			"admitting a call without a lease takes about %v, which is longer than --store-timeout", about.Admission.Round(time.Millisecond))
	}
	off := about.Ahead.Round(time.Millisecond)
	p.add("clock", skewLevel(off), clockFix, "the database's clock is %v off from this machine's", off.Abs())
	if err := p.config.CheckReleases(ctx, s); err != nil {
		p.add("other nodes", Error, "docs/guides/upgrade.md", "%v", err)
	} else if err := s.CheckSchema(ctx); err != nil {
		p.add("database", Error, "run conclave init with this configuration to create or migrate the schema", "%v", err)
	} else if strings.HasPrefix(about.Version, "PostgreSQL") && !s.Fence().Identifies() {
		p.add("database", Warning, "grant the functions pg_control_system and pg_walfile_name, or keep a former primary from starting",
			"the server does not report its timeline, so nodes would not recognize a former primary")
	} else if present, _ := s.AccountKeys().Present(ctx); present {
		p.add("database", Warning, "when all nodes run this release, run conclave init with this configuration: docs/operator/cockroachdb.md",
			"foreign keys lock accounts on CockroachDB, so imports delay calls, and nodes deadlock on busy accounts")
	}
	licence(ctx, p, s)
	if p.config.Storage.StoreRegion != "" {
		if err := s.CheckRegion(ctx, p.config.Storage.StoreRegion); err != nil {
			p.add("database", Warning, "docs/operator/cockroachdb.md", "%v", err)
		} else {
			localities(ctx, p, s)
		}
	}
}

// silentServers returns the addresses of the servers that have timed out or could not be dialed. The driver joins an error for each
// attempt, which begins with its address.
func silentServers(err error) (addresses []string) {
	if joined, is := err.(interface{ Unwrap() []error }); is {
		for _, each := range joined.Unwrap() {
			addresses = append(addresses, silentServers(each)...)
		}
		return slices.Compact(addresses)
	}
	if err == nil {
		return nil
	}
	address, _, _ := strings.Cut(err.Error(), " ")
	if _, other := netip.ParseAddrPort(address); other != nil {
		return silentServers(errors.Unwrap(err))
	}
	if _, isNetwork := errors.AsType[net.Error](err); isNetwork { // a context's deadline is one too
		return []string{address}
	}
	return nil
}

// localities looks for tables of CockroachDB that were left in the primary region.
func localities(ctx context.Context, p *examination, s *sqlstore.Store) {
	const fix = "a node sets their localities when it starts; if that has failed, run conclave init with this configuration"
	if tables, err := s.Unlocalized(ctx); err != nil {
		p.add("database", Warning, "docs/operator/cockroachdb.md", "%v", err)
	} else if len(tables) > 0 {
		p.add("database", Warning, fix, "these tables are still in the primary region: %s", strings.Join(tables, ", "))
	}
}

// licence checks that CockroachDB allows as many transactions as nodes need.
func licence(ctx context.Context, p *examination, s *sqlstore.Store) {
	const fix = "give CockroachDB a licence key, or let it send telemetry if its licence asks for that: docs/operator/cockroachdb.md"
	if warning, err := s.CheckLicence(ctx); err != nil {
		p.add("database", Error, fix, "%v", err)
	} else if warning != "" {
		p.add("database", Warning, fix, "%s", warning)
	}
}

// prompts loads the operator's prompts as a starting node does.
func prompts(ctx context.Context, p *examination) {
	library, err := p.config.LoadPrompts()
	if err != nil {
		p.add("prompts", Error, "correct the files as the error says", "%v", err)
		return
	}
	notes := library.Notes()
	if !p.config.Storage.Embedded() { // opening SQLite would make files
		if s, err := sqlstore.Open(ctx, p.places.Store); err == nil { // the database check reports a failure
			defer s.Close()
			notes = server.PromptNotes(ctx, library, s)
		}
	}
	for _, note := range notes {
		p.add("prompts", Warning, "change it in "+p.config.PromptsDir(), "%s", note)
	}
	if len(notes) == 0 {
		p.add("prompts", OK, "", "all prompts in %s can be played", p.config.PromptsDir())
	}
}

// exposures checks for data and services open to outsiders.
func exposures(_ context.Context, p *examination) {
	for _, e := range p.config.Exposures() {
		p.add("exposure", Warning, e.Fix, "%s", e.What)
	}
}

// certificates checks this node's certificate, and uses it to contact the other nodes.
func certificates(ctx context.Context, p *examination) {
	const orderFix = "the running node orders one, and logs why that fails; the CA must reach a node at port 443 of --domain"
	switch https, domain := p.places.HTTPS, p.config.Web.Certificate.DomainName(); {
	case domain != "" && https.VerifyHostname(domain) != nil:
		p.add("certificate", Warning, orderFix, "the node has no certificate for %s yet", domain)
	case domain != "":
		p.expiry("the certificate for "+domain, https.NotAfter, certfile.RenewBefore(https), orderFix)
	case p.config.Web.Certificate.TLSCert != "":
		p.expiry("the HTTPS certificate", https.NotAfter, certfile.RenewBefore(https), "replace the files of --tls-cert and --tls-key; "+
			"the node reloads them while it runs")
	}
	if p.config.ClusterDir == "" {
		return
	}
	bundle, err := certs.Open(p.config.ClusterDir)
	if err != nil { // the configuration could be read a moment ago
		p.add("certificate", Error, "issue a new one with conclave cluster add", "%v", err)
		return
	}
	p.expiry("the certificate of this node, "+bundle.Identity().String()+",", bundle.Expiry(), renewBefore, renewNode)
	if err := bundle.SelfRevoked(nil); err != nil {
		p.add("certificate", Error, revokedFix, "the other nodes reject this node: %v", err)
	}
	if err := unix.Access(p.config.ClusterDir, unix.W_OK); err != nil {
		p.add("certificate", Warning, "make the node's user the directory's owner: key rotation writes to it", "%s cannot be written: %v",
			p.config.ClusterDir, err)
	}
	if len(p.places.Join) == 0 {
		p.add("other nodes", OK, "", "none is named with --join: the node finds them through the database")
	}
	for _, address := range p.places.Join {
		p.greet(ctx, bundle, address)
	}
}

const (
	revokedFix = "issue a new one with conclave cluster add, and replace the old files with it"
	renewNode  = revokedFix + "; the node reloads them while it runs"
)

// expiry checks whether a certificate is due for replacement.
func (p *examination) expiry(whose string, end time.Time, before time.Duration, fix string) {
	left := time.Until(end)
	switch {
	case left <= 0:
		p.add("certificate", Error, fix, "%s expired on %s", whose, end.Format(time.DateOnly))
	case left < before:
		p.add("certificate", Warning, fix, "%s expires on %s", whose, end.Format(time.DateOnly))
	default:
		p.add("certificate", OK, "", "%s is valid until %s", whose, end.Format(time.DateOnly))
	}
}

// greet queries another node's identity.
func (p *examination) greet(ctx context.Context, bundle *certs.Bundle, address string) {
	if missing := unreached(ctx, address); len(missing) > 0 {
		p.add("other nodes", Error, "check that the node is running, and that firewalls pass TCP and UDP in both directions; if it "+
			"was removed, take it out of --join", "%s: no connection to %s", address, strings.Join(missing, ", "))
		return
	}
	local := net.TCPAddrFromAddrPort(p.places.Cluster)
	local.Port = 0
	other, err := rpc.Greet(ctx, bundle, address, &net.Dialer{LocalAddr: local})
	switch {
	case errors.Is(err, rpc.ErrRefused):
		p.add("certificate", Error, revokedFix, "%s: %v", address, err)
		return
	case errors.Is(err, certs.ErrRevoked):
		p.add("other nodes", Error, "take it out of --join, or issue it a new certificate with conclave cluster add", "%s: %v", address, err)
		return
	case err != nil:
		p.add("other nodes", Error, "check that both have unexpired certificates of the same cluster, and that --join names the "+
			"first port of its --cluster", "%s: %v", address, err)
		return
	}
	if other.Node == bundle.Identity() && !p.running {
		p.add("other nodes", Error, "issue a certificate for each node with conclave cluster add", "%s is running with this node's certificate",
			address)
		return
	}
	p.add("other nodes", OK, "", "%s at %s answers within %v", other.Node, address, other.RoundTrip.Round(10*time.Microsecond))
	if !p.running {
		p.trySIPOverTLS(ctx, bundle, other.Node, address, &net.Dialer{LocalAddr: local})
	}
	p.expiry("the certificate of "+other.Node.String(), other.Expiry, renewBefore, renewNode)
	off := other.Off().Round(time.Millisecond)
	p.add("clock", skewLevel(off), clockFix, "the clock of %s is %v off from this machine's, or up to a second more", other.Node, off.Abs())
}
