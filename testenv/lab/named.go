package lab

import (
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/conclave-voice/conclave/testenv/names"
)

// domain ends the names of a lab's hosts.
const domain = ".lab"

// Host is the node's name, where the lab has names.
func (n Node) Host() string { return n.Name + domain }

// databaseNames are those of Plan.Servers.
var databaseNames = []string{"database" + domain, "replica" + domain}

// DatabaseByName is Database with names in place of its addresses.
func (p Plan) DatabaseByName() string {
	url := p.Database
	for i, s := range p.Servers {
		url = strings.Replace(url, s.Address.String()+":", databaseNames[i]+":", 1)
	}
	return url
}

// hosts are all names, and their addresses.
func (l *Lab) hosts() map[string]netip.Addr {
	all := map[string]netip.Addr{}
	for i, s := range l.Servers {
		all[databaseNames[i]] = s.Address
	}
	for _, n := range l.Plan.Nodes() {
		all[n.Host()] = n.Address
	}
	return all
}

// nameServer is the address of each node's private name server, so that nodes can get different answers.
var nameServer = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), 53)

// serveNames gives a process a name server.
func (p *Process) serveNames(hosts map[string]netip.Addr) error {
	conn, err := p.namespace.ListenUDP(nameServer)
	if err != nil {
		return err
	}
	p.Names = names.Serve(conn, hosts)
	return os.WriteFile(p.resolver(), []byte("nameserver "+nameServer.Addr().String()+"\n"), 0o644)
}

// resolver is the file that takes the place of /etc/resolv.conf.
func (p *Process) resolver() string { return p.Dir + ".resolv.conf" }

// useNameServer wraps a command so that it uses the process's own name server, through a private resolv.conf.
func (p *Process) useNameServer(cmd *exec.Cmd) {
	const script = `mount --bind "$0" /etc/resolv.conf && exec "$@"`
	cmd.Args = append([]string{"sh", "-c", script, p.resolver(), cmd.Path}, cmd.Args[1:]...)
	cmd.Path = "/bin/sh"
	cmd.SysProcAttr.Unshareflags |= syscall.CLONE_NEWNS
}
