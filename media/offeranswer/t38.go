package offeranswer

import (
	"cmp"
	"strconv"
	"strings"
)

// MaxFaxDatagram is the largest UDPTL datagram that is announced and relayed. With the headers of a media link it fits an Ethernet frame.
const MaxFaxDatagram = 1300

// T38 has the attributes of a fax stream (ITU-T T.38 Annex D). A zero field was absent or invalid. Its JSON is the format between nodes.
type T38 struct {
	Version         int    `json:"Version,omitempty"`
	MaxBitRate      int    `json:"MaxBitRate,omitempty"`
	FillBitRemoval  bool   `json:"FillBitRemoval,omitempty"`
	MMR             bool   `json:"MMR,omitempty"`
	JBIG            bool   `json:"JBIG,omitempty"`
	RateManagement  string `json:"RateManagement,omitempty"`
	ErrorCorrection string `json:"ErrorCorrection,omitempty"`
	// Each end declares its own limits, in octets.
	MaxBuffer   int `json:"MaxBuffer,omitempty"`
	MaxDatagram int `json:"MaxDatagram,omitempty"`
	MaxIFP      int `json:"MaxIFP,omitempty"`
}

// t38 keeps none of the peer's text, because the result goes to another endpoint.
func (d *description) t38(m *section) T38 {
	number := func(key string, limit uint64) int {
		text, _ := d.attribute(m, key)
		n, _ := strconv.ParseUint(text, 10, 32) // 0 if it is no number
		return int(min(n, limit))
	}
	flag := func(key string) bool { // many peers write ":0" instead of leaving it out
		text, found := d.attribute(m, key)
		return found && text != "0"
	}
	oneOf := func(key string, values ...string) string {
		text, _ := d.attribute(m, key)
		for _, v := range values {
			if strings.EqualFold(text, v) {
				return v
			}
		}
		return ""
	}
	return T38{
		Version:         number("t38faxversion", 4),
		MaxBitRate:      number("t38maxbitrate", 33600),
		FillBitRemoval:  flag("t38faxfillbitremoval"),
		MMR:             flag("t38faxtranscodingmmr"),
		JBIG:            flag("t38faxtranscodingjbig"),
		RateManagement:  oneOf("t38faxratemanagement", "transferredTCF", "localTCF"),
		ErrorCorrection: oneOf("t38faxudpec", "t38UDPRedundancy", "t38UDPFEC", "t38UDPNoEC"),
		MaxBuffer:       number("t38faxmaxbuffer", 65535),
		MaxDatagram:     number("t38faxmaxdatagram", MaxFaxDatagram),
		MaxIFP:          number("t38faxmaxifp", MaxFaxDatagram),
	}
}

func (t T38) write(line func(string, ...any)) {
	optional := func(set bool, format string, values ...any) {
		if set {
			line(format, values...)
		}
	}
	line("a=T38FaxVersion:%d", t.Version)
	optional(t.MaxBitRate > 0, "a=T38MaxBitRate:%d", t.MaxBitRate)
	optional(t.FillBitRemoval, "a=T38FaxFillBitRemoval")
	optional(t.MMR, "a=T38FaxTranscodingMMR")
	optional(t.JBIG, "a=T38FaxTranscodingJBIG")
	line("a=T38FaxRateManagement:%s", cmp.Or(t.RateManagement, "transferredTCF"))
	optional(t.MaxBuffer > 0, "a=T38FaxMaxBuffer:%d", t.MaxBuffer)
	optional(t.MaxDatagram > 0, "a=T38FaxMaxDatagram:%d", t.MaxDatagram)
	optional(t.MaxIFP > 0, "a=T38FaxMaxIFP:%d", t.MaxIFP)
	optional(t.ErrorCorrection != "", "a=T38FaxUdpEC:%s", t.ErrorCorrection)
}

// Answered returns the offerer's attributes after an answer, for the offerer's later descriptions.
func (t T38) Answered(answer T38) T38 {
	answer.MaxBuffer, answer.MaxDatagram, answer.MaxIFP = t.MaxBuffer, t.MaxDatagram, t.MaxIFP
	return answer
}
