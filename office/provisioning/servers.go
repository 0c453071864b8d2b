package provisioning

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Server is an address at which phones register.
type Server struct {
	Transport string // udp, tcp or tls
	Host      string // an IPv6 address is in brackets
	Port      int
}

// String returns HOST:PORT.
func (s Server) String() string { return fmt.Sprintf("%s:%d", s.Host, s.Port) }

var serverSyntax = regexp.MustCompile(`^(?:(udp|tcp|tls)://)?([a-z0-9_.-]+|\[[0-9a-f:.]+\])(?::([0-9]{1,5}))?$`)

// ParseServers reads up to two of [TRANSPORT://]HOST[:PORT], separated by a comma.
func ParseServers(list string) (servers []Server, _ error) {
	for text := range strings.FieldsSeq(strings.ReplaceAll(strings.ToLower(list), ",", " ")) {
		m := serverSyntax.FindStringSubmatch(text)
		if m == nil {
			return nil, fmt.Errorf("%q: write udp://, tcp:// or tls://, and HOST or HOST:PORT, such as tls://sip.example.com", text)
		}
		usual := "5060"
		if m[1] == "tls" {
			usual = "5061"
		}
		port, err := strconv.ParseUint(cmp.Or(m[3], usual), 10, 16)
		if err != nil || port == 0 {
			return nil, fmt.Errorf("%q: write a port from 1 to 65535", text)
		}
		servers = append(servers, Server{cmp.Or(m[1], "udp"), m[2], int(port)})
	}
	if len(servers) > 2 || len(servers) == 2 && servers[0].Transport != servers[1].Transport {
		return nil, fmt.Errorf("%q: write at most two servers, with the same transport, because phones take no others", list)
	}
	return servers, nil
}
