package kamailio

import (
	"context"
	_ "embed"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"

	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

//go:embed pbx.cfg
var pbxConfiguration string

// PBXConfig describes a customer's PBX and its trunk.
type PBXConfig struct {
	Address    netip.AddrPort // for UDP and TCP
	Extensions netip.AddrPort // of the one phone that stands for all
	Provider   netip.AddrPort
	Transport  string // to the provider: "udp" or "tcp"
	// Block is the international digits before those of its 100 extensions.
	Block string
	// User is empty for a PBX that neither registers nor answers a challenge.
	User, Realm, Password string
}

// PBX is a running PBX. It takes a call only if the Request-URI and To have the same number of its block. Media goes directly between the
// endpoints.
type PBX struct{ proxy *process.Process }

// registrations is the table of the module uac, in the format of db_text.
const registrations = "id(int,auto) l_uuid(string) l_username(string) l_domain(string) r_username(string) r_domain(string) " +
	"realm(string) auth_username(string) auth_password(string) auth_ha1(string,null) auth_proxy(string) expires(int) flags(int) " +
	"reg_delay(int) contact_addr(string,null) socket(string,null)\n" +
	`1:trunk:{{.User}}:{{.Address.Addr}}:{{.User}}:{{.Provider.Addr}}:{{.Realm}}:{{.User}}:{{.Password}}::` +
	`sip\:{{.Provider.Addr}}\:{{.Provider.Port}}:600:0:0::` + "\n"

// StartPBX runs one until the test ends.
func StartPBX(t testing.TB, c PBXConfig) *PBX {
	t.Helper()
	tools.Need(t, tools.Kamailio)
	dir := t.TempDir()
	values := struct {
		PBXConfig
		Tables string
	}{c, dir}
	for name, source := range map[string]string{
		"kamailio.cfg": pbxConfiguration, "uacreg": registrations, "version": "table_name(string) table_version(int)\nuacreg:5\n",
	} {
		var text strings.Builder
		err := template.Must(template.New("").Parse(source)).Execute(&text, values)
		if err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text.String()), 0o600)); err != nil {
			t.Fatalf("configuring Kamailio: %v", err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	return &PBX{startProxy(t, ctx, nil, filepath.Join(dir, "kamailio.cfg"), c.Address.String())}
}

// Log returns what the PBX has written so far. It has a line "response STATUS: WARNING" for each response with a Warning.
func (p *PBX) Log() string { return logOf(p.proxy) }
