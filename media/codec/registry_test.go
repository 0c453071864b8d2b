package codec

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/codec/g726"
)

func TestStandardHasAllAndFindsThem(t *testing.T) {
	r := Standard()
	for _, s := range r.Status() {
		if !s.Available || s.Reason != nil {
			t.Errorf("%s: not available: %v", s.Name, s.Reason)
		}
	}
	if names := names(r); names != "PCMU PCMA G722 iLBC G726-32 GSM DVI4 DVI4 G726-40 G726-24 G726-16 LPC" {
		t.Errorf("codecs are %q", names)
	}
	for pt, want := range map[int]string{0: "PCMU", 3: "GSM", 5: "DVI4", 6: "DVI4", 7: "LPC", 8: "PCMA", 9: "G722", 4: "", -1: ""} {
		if c, ok := r.Static(pt); ok != (want != "") || c.Name != want {
			t.Errorf("payload type %d is %q", pt, c.Name)
		}
	}
	if c, ok := r.Lookup("pcma", 8000); !ok || c.PayloadType != 8 {
		t.Error("pcma/8000 not found")
	}
	if _, ok := r.Lookup("PCMA", 16000); ok {
		t.Error("found PCMA/16000, which is another format")
	}
	asked := Format{Name: "g722", ClockRate: 8000, PayloadType: 99}
	if c, ok := r.Find(asked); !ok || c.SampleRate != 16000 {
		t.Error("G722 under a payload type of the call's own not found")
	}
}

func TestG726InBothPackings(t *testing.T) {
	r := NewRegistry(AAL2G726(40), AAL2G726(32), G726(32), AAL2G726(24), AAL2G726(16), G726(48))
	if names := names(r); names != "AAL2-G726-40 AAL2-G726-32 G726-32 AAL2-G726-24 AAL2-G726-16" {
		t.Errorf("codecs are %q", names)
	}
	if s := r.Status()[5]; s.Encode == nil || s.Decode == nil {
		t.Errorf("G.726 at 48 kbit/s: %+v", s)
	}
}

func TestBrokenCodecIsListedAndNotOffered(t *testing.T) { // An error, never a crash
	broken := func(change func(*Codec)) Codec {
		c := PCMA()
		c.Name, c.PayloadType = "BROKEN", -1
		change(&c)
		return c
	}
	cases := map[string]struct {
		codec  Codec
		reason string
	}{
		"encoder panics": {broken(func(c *Codec) {
			c.NewEncoder = func(Format) (Encoder, error) { panic("library gone") }
		}), "library gone"},
		"decoder cannot start": {broken(func(c *Codec) {
			c.NewDecoder = func(Format) (Decoder, error) { return nil, errors.New("libx.so.1 not found") }
		}), "libx.so.1"},
		"nil encoder made":  {broken(func(c *Codec) { c.NewEncoder = func(Format) (Encoder, error) { return nil, nil } }), "panicked"},
		"other payload":     {broken(func(c *Codec) { c.NewEncoder = PCMU().NewEncoder }), "payload differs"},
		"other audio":       {broken(func(c *Codec) { c.NewDecoder = PCMU().NewDecoder }), "audio differs"},
		"wrong golden data": {broken(func(c *Codec) { c.Golden.Payload = octets("zz") }), "payload differs"},
		"decodes only":      {broken(func(c *Codec) { c.NewEncoder = nil }), "cannot encode"},
		"encodes only":      {broken(func(c *Codec) { c.NewDecoder = nil }), "cannot decode"},
		"three channels":    {broken(func(c *Codec) { c.Channels = 3 }), "channels"},
		"odd clock":         {broken(func(c *Codec) { c.ClockRate = 11025 }), "clock rate"},
		"no name":           {broken(func(c *Codec) { c.Name = "" }), "no name"},
		"silent decoder": {broken(func(c *Codec) {
			c.Golden.Decoded = nil
			c.NewDecoder = func(Format) (Decoder, error) { return silent{}, nil }
		}), "level"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			r := NewRegistry(c.codec, PCMU())
			if names(r) != "PCMU" {
				t.Errorf("offers %q", names(r))
			}
			s := r.Status()
			if len(s) != 2 || s[0].Available || s[0].Reason == nil || !strings.Contains(s[0].Reason.Error(), c.reason) {
				t.Errorf("status is %+v, want a reason with %q", s[0], c.reason)
			}
		})
	}
}

// A codec whose library is missing is listed with what to install.
func TestMissingLibraryIsListed(t *testing.T) {
	c := PCMA()
	c.Missing, c.NewEncoder, c.NewDecoder = errors.New("install libx1"), nil, nil
	s := NewRegistry(c).Status()[0]
	if s.Available || s.Reason != c.Missing || s.Encode == nil || s.Decode == nil {
		t.Errorf("%+v", s)
	}
}

func TestFirstWorkingBackendWins(t *testing.T) {
	absent, spare := PCMU(), PCMU()
	absent.Backend, spare.Backend = "native", "spare"
	absent.NewEncoder = func(Format) (Encoder, error) { return nil, errors.New("not installed") }
	r := NewRegistry(absent, PCMU(), spare)
	c, ok := r.Lookup("PCMU", 8000)
	if !ok || c.Backend != "go" || len(r.Codecs()) != 1 {
		t.Errorf("backend %q of %d codecs", c.Backend, len(r.Codecs()))
	}
	if s := r.Status(); s[0].Decode != nil || s[0].Encode == nil || !errors.Is(s[2].Reason, errShadowed) {
		t.Errorf("status %+v", s)
	}
}

type silent struct{}

func (silent) Decode(pcm []int16, payload []byte) (int, error) {
	return copy(pcm, make([]int16, len(payload))), nil
}

func names(r *Registry) string {
	var list []string
	for _, f := range r.Formats() {
		list = append(list, f.Name)
	}
	return strings.Join(list, " ")
}

// AAL2G726 is G.726 with the packing of ITU-T I.366.2. Some phones use it whichever name they have negotiated.
func AAL2G726(kbits int) Codec {
	return adaptive(fmt.Sprintf("AAL2-G726-%d", kbits), kbits, g726.BigEndian, goldenAAL2G726[kbits])
}

// goldenAAL2G726 is the output of spandsp 0.0.6 for sweep(80), by kbit/s.
var goldenAAL2G726 = map[int]golden{
	16: {
		payload: "" +
			"3eab154eb13a138787c218209f630d99988c263d",
		decoded: "" +
			"000cfff4fff4ffc4ffb0ff98ff84ffcc0014006800b80140021c013cff98fd6cfb6cfcfc006404f80394ffdcfa64f54c" +
			"00600c5c0910ff30f1d8003c1050fe80e8d401481e38fdccf1e003700ad4eee0fe801b50e55400f81104e2d802641204" +
			"e25029f8fac0e7b03070c2000ac0f6480b281288f1e423cccc244984927c6f448ec07454871427789bd830a0db1c2438" +
			"0590d6e44eb084d03e10d02c013c3aa4",
	},
	24: {
		payload: "" +
			"ff5b2eedb47598a7ed2fea5e856abd2a750987650ee6a8abaaac7735c3f2",
		decoded: "" +
			"00000000fff0ffdcffd8ffb8ffbcffdcfffc005800bc019401f40140ff7cfe3cfc5cfd6000cc035006cc01f4fb14f888" +
			"005c097802e0fd00f6e800c80da8fd7ce89804841834fd38e9f40c10078cf06800fc11c0ebecf6f0190ce264071c1708" +
			"d0400cb4f580ea942004d0141368f1d0fc081568e1201ed8ceac33e8cfb856bcb7204740b6b4490cd3242688db940d70" +
			"0640e4b4366499c04024e694f79c2c78",
	},
	32: {
		payload: "" +
			"ffdba9ac167542da8e133ebb262aa36d926db42925a1592382ee4a4c11b596a5a5b4b3d11b683ed5",
		decoded: "" +
			"00000000fff0ffdcffccffb4ffb4ffcc0004005c00c001e001ec0134ff90fdf4fb64fd0c0098045405480088fb80f9a0" +
			"004807c40580fa18f528027c0e08ff40ef4c0184167cfe48ed9409840d20eaf8fe7018c4f01cfa4c17f0e8d800c81454" +
			"d6481610fe88ee082bb8d25c1ff4ee34ffd80bb0e1d82200d09c3b74c5f83e1cbb504d2cbfec3f4cbf2c32b8dbb41620" +
			"fc6ce7a835009cdc4fdcd7f4f8043c2c",
	},
	40: {
		payload: "" +
			"fff99bdef90a9ce4937596caa4f2b62acb6a999aa1559b2094326a4550c69275b551391930aa2e8aaa6e8c1b421e1534" +
			"734a",
		decoded: "" +
			"00000000fff4ffdcffc4ffc0ffb8ffc8fffc006c00f8020002000104ffc0fdbcfb0cfd9c00900430056800ecfae8f8d4" +
			"002807f80588fad0f49401740f9cff88eee0010c1218fceced44094c0ba0ea6c01441710edd0fc8c1c6ce76402bc1410" +
			"d32418dcfe8cef0025e8d49c20e0f2cc00640f04e72826eccdd83884b9ac4878ad144ea4bd28458cc19033a0d80414e8" +
			"ff5ce6383820a36c4df0da6cf9a03a9c",
	},
}
