package sites

import (
	"bytes"
	"errors"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/kamailio"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// emergencyOffice is an account that is empty and blocked, at the site of a node. Kamailio is its carrier.
type emergencyOffice struct {
	*world
	at       *lab.Process
	service  *caller.Line
	location func() []byte
}

const emergencyPassword, callbackNumber = "correct-horse", "+4989555000"

func (w *world) emergencyOffice(at string) *emergencyOffice {
	o := &emergencyOffice{world: w, at: w.process(at)}
	gateway := o.phone()
	o.service = gateway.Gateway(caller.Account{Server: o.at.At(lab.SIPPort), User: "+498919222", Tone: int(tone.Caller(1))})
	there, err := w.Callers(o.at.Site)
	w.must(err)
	carrier := netip.AddrPortFrom(gateway.Local().Addr(), 5090)
	o.location = kamailio.StartEmergency(w.T, there, carrier, gateway.Local())
	users, row := filepath.Join(w.TempDir(), "users.csv"), ",empty,"+emergencyPassword+"\n"
	w.must(os.WriteFile(users, []byte("username,account,password\nann"+row+"desk"+row), 0o600))
	for _, command := range []string{
		"accounts add empty --customer Lab --tariff Lab", "users import " + users,
		"numbers add " + callbackNumber + " --forward sip:desk@conclave --account empty",
		"carriers set Kamailio " + carrier.String(), "routes add Kamailio --kind emergency --country DE --pidf-lo",
		"emergency set-location Lab Office --default --country DE --state BY --city München --postcode 80331 --street Marienplatz " +
			"--house-number 8 --floor 2 --room R&D --number " + callbackNumber,
		"emergency front-desk Lab desk", "accounts block empty",
	} {
		w.do(at, strings.Fields(command)...)
	}
	w.awaitReplica(at)
	return o
}

func (o *emergencyOffice) phone() *caller.Phone {
	options, err := o.PhoneOptions(o.ctx, o.at.Site, "")
	o.must(err)
	p, err := caller.Open(options)
	o.must(err)
	o.Cleanup(func() { o.must(p.Close()) })
	return p
}

func (o *emergencyOffice) register(user string) *caller.Line {
	a := caller.Account{Server: o.at.At(lab.SIPPort), User: user, Password: emergencyPassword, Tone: int(tone.Caller(0))}
	line, err := o.phone().Register(o.ctx, a)
	o.must(err)
	return line
}

// connect returns a call's ends, and a function that waits until they hear each other.
func (o *emergencyOffice) connect(from *caller.Line, number string, to *caller.Line) (near, far *caller.Call, talk func()) {
	o.Helper()
	answered := make(chan error, 1)
	go func() {
		var err error
		far, err = to.Ringing(o.ctx)
		if err == nil {
			err = far.Answer(o.ctx)
		}
		answered <- err
	}()
	near, err := from.Call(o.ctx, number)
	o.must(err)
	o.must(<-answered)
	talk = func() {
		o.Helper()
		o.must(near.AwaitTone(o.ctx, to.Account().Tone, time.Second), far.AwaitTone(o.ctx, from.Account().Tone, time.Second))
	}
	talk()
	return near, far, talk
}

// overload fills a room until the node refuses callers.
func (o *emergencyOffice) overload() {
	o.must(o.operator.AddRoom(o.ctx, o.Lab, o.at.Name, o.at.Site, "7654321"))
	crowd := o.phone()
	o.until("the node is overloaded", func() bool {
		for i := range 9 {
			_, err := crowd.Call(o.ctx, caller.Dial{To: o.at.At(lab.SIPPort), Number: number, Keys: "7654321#", Tone: int(tone.Caller(i))})
			if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 503 {
				o.must(err)
			}
		}
		o.pass(steady)
		return o.metrics(o.at.Name)["conclave_overloaded"] == 1
	})
}

// CONCLAVE_TEST_PIDF_SCHEMA may name a schema that imports those of RFC 3863, 4119 and 5139.
func TestEmergencyCallAtAnOverloadedSiteThatIsCutOff(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorldBy(t, node.Several(t), lab.Spec{}, func(_ lab.Node, c *lab.Command) {
		c.Args, c.Env = append(c.Args, "--max-media-load", "1", "--copy-max-age", "8s"), append(c.Env, "GOMAXPROCS=1")
	}, 1, 1)
	o := w.emergencyOffice("beta-1")
	o.overload()
	w.must(w.Isolate("beta"))
	w.until("the replica is too old, and the node overloaded", func() bool {
		m := w.metrics("beta-1")
		return m["conclave_copy_age_seconds"] > 11 && m["conclave_store_away"] == 1 && m["conclave_overloaded"] == 1
	})
	ann, desk := o.register("ann"), o.register("desk")
	began := time.Now()
	near, far, _ := o.connect(ann, "110", o.service)
	w.took("from dialling to the answer", near.Answered().Sub(began))
	document := o.location()
	if far.Called() != "110" || far.Peer() != callbackNumber || !bytes.Contains(document, []byte("<ROOM>R&amp;D</ROOM>")) {
		t.Errorf("the service gets:\n%s\n%s", far.Invite(), document)
	}
	if schema := os.Getenv("CONCLAVE_TEST_PIDF_SCHEMA"); schema != "" {
		lint := exec.CommandContext(w.ctx, "xmllint", "--nonet", "--schema", schema, "-")
		lint.Stdin = bytes.NewReader(document)
		said, err := lint.CombinedOutput()
		t.Logf("%s", said)
		w.must(err)
	}
	w.until("the front desk knows", func() bool { return len(desk.Messages()) == 1 })
	w.must(near.HangUp(w.ctx))
	near, _, _ = o.connect(o.service, callbackNumber, ann)
	w.must(near.HangUp(w.ctx), w.Reconnect("beta"))
	w.until("both calls have free records", func() bool {
		const free = "SELECT count(*) FROM xdr WHERE amount = 0 AND duration_s > 0 AND called IN ('110', '4989555000')"
		return w.count(free) == 2
	})
}

func TestEmergencyCallOfABlockedAccountFailsOver(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3)
	o := w.emergencyOffice("alpha-1")
	ann := o.register("ann")
	near, far, talk := o.connect(ann, "112", o.service)
	o.at.Kill()
	w.until("both legs have failed over", func() bool { return !o.at.Has(near.Remote().Addr()) && !o.at.Has(far.Remote().Addr()) })
	w.pass(3 * time.Second) // the block would end another call meanwhile
	talk()
	w.must(near.HangUp(w.ctx))
	o.at = w.process("alpha-2")
	o.service.Use(o.at.At(lab.SIPPort))
	o.connect(o.service, callbackNumber, o.register("ann"))
}

func (o *emergencyOffice) awaitUnready() {
	o.until("the node takes no calls", func() bool { _, err := o.at.Get(o.ctx, "/readyz"); return err != nil })
}

func (o *emergencyOffice) refuses(from *caller.Line, number string) {
	o.Helper()
	_, err := from.Call(o.ctx, number)
	if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 503 {
		o.Fatalf("a call to %s: %v, want 503", number, err)
	}
}

// callAndCallBack makes an emergency call, and then its callback.
func (o *emergencyOffice) callAndCallBack(from *caller.Line) {
	o.Helper()
	began := time.Now()
	near, _, _ := o.connect(from, "112", o.service)
	o.took("from dialling to the answer", near.Answered().Sub(began))
	o.must(near.HangUp(o.ctx))
	near, _, _ = o.connect(o.service, callbackNumber, from)
	o.must(near.HangUp(o.ctx))
}

func TestEmergencyCallWithAFullDisk(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, nodes := range map[string]int{"one node": 1, "three nodes": 3} {
		t.Run(name, func(t *testing.T) {
			callWithAFullDisk(newWorldOf(t, node.Several(t), lab.Spec{DiskSize: 512 << 20}, 1, nodes))
		})
	}
}

func callWithAFullDisk(w *world) {
	o := w.emergencyOffice("beta-1")
	ann := o.register("ann")
	w.must(o.at.Disk.Fill())
	o.awaitUnready()
	o.refuses(ann, number)
	o.callAndCallBack(ann)
	w.must(w.Isolate("beta"))
	w.until("the database is gone too", func() bool { return w.metrics("beta-1")["conclave_store_away"] == 1 })
	o.callAndCallBack(ann)
	w.must(o.at.Disk.Free(), w.Reconnect("beta"))
}

func TestEmergencyCallAtADrainingNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3)
	o := w.emergencyOffice("alpha-1")
	const lookalike = "55112"
	w.do("alpha-1", "numbers", "add", lookalike)
	ann := o.register("ann")
	w.do("alpha-1", "nodes", "drain", "alpha-1")
	o.awaitUnready()
	o.refuses(o.service, lookalike)
	o.callAndCallBack(ann)

	w.do("alpha-1", "sites", "drain", "alpha", "--within", "1s")
	w.pass(2 * time.Second)
	_, far, talk := o.connect(ann, "911", o.service)
	if far.Called() != "112" {
		t.Error(far.Invite())
	}
	w.pass(8 * time.Second) // the deadline would end another call meanwhile, after an announcement
	talk()
}

func TestEmergencyCallIsAnsweredAfterTheQuorumIsLost(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3)
	o := w.emergencyOffice("alpha-1")
	ann, dialled := o.register("ann"), make(chan error, 1)
	go func() { _, err := ann.Call(w.ctx, "112"); dialled <- err }()
	far, err := o.service.Ringing(w.ctx)
	w.must(err)
	w.process("alpha-2").Kill()
	w.process("alpha-3").Kill()
	w.must(far.Answer(w.ctx), <-dialled, far.AwaitTone(w.ctx, ann.Account().Tone, 3*time.Second))
}
