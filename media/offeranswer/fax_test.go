package offeranswer

import (
	"strings"
	"testing"
)

func TestFaxAttributesAreBounded(t *testing.T) {
	const head = "v=0\r\nc=IN IP4 192.0.2.1\r\n"
	f, found := ReadFax([]byte(head + "m=audio 0 RTP/AVP 8\r\nm=image 4000 UDPTL T38\r\n" +
		"a=T38FaxVersion:-1\r\na=T38maxBitRate:99999999999\r\n" +
		"a=T38FaxFillBitRemoval:0\r\na=T38FaxTranscodingMMR\r\na=T38FaxRateManagement:other\r\na=T38FaxMaxDatagram:9000\r\n" +
		"a=T38FaxUdpEC:T38UDPREDUNDANCY\r\na=T38VendorInfo:0 0 0\r\n"))
	const want = "t=0 0\r\nm=audio 0 RTP/AVP 8\r\nm=image 4000 udptl t38\r\na=T38FaxVersion:0\r\na=T38MaxBitRate:33600\r\n" +
		"a=T38FaxTranscodingMMR\r\na=T38FaxRateManagement:transferredTCF\r\na=T38FaxMaxDatagram:1300\r\na=T38FaxUdpEC:t38UDPRedundancy\r\n"
	if got := string(f.Write(Local{Addr: f.Remote}, SendRecv)); !found || !strings.HasSuffix(got, want) {
		t.Error(got)
	}
	for _, line := range []string{"0 udptl t38", "70000 udptl t38", "4000 tcp t38", "4000 udptl", "4000 udptl t38\r\nc=IN IP4 224.0.0.1"} {
		if _, found := ReadFax([]byte(head + "m=image " + line)); found {
			t.Errorf("%q is accepted", line)
		}
	}
}
