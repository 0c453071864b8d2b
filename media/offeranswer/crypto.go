package offeranswer

import (
	"encoding/base64"
	"math/big"
	"strconv"
	"strings"
)

// crypto is an a=crypto line (RFC 4568 section 9.1).
type crypto struct {
	tag         int
	suite       string
	master, mki string // as octets
}

// crypto is the first line of a stream that can be used.
func (s *section) crypto() (crypto, bool) {
	for _, a := range s.attributes {
		if a.key != "crypto" {
			continue
		}
		if c, ok := readCrypto(words(a.value)); ok {
			return c, true
		}
	}
	return crypto{}, false
}

// readCrypto reads TAG SUITE inline:KEY|LIFETIME|MKI:LENGTH, and the parameters behind it.
func readCrypto(w []string) (c crypto, ok bool) {
	if len(w) < 3 || strings.Contains(w[2], ";") { // which begins a second key
		return c, false
	}
	tag, err := strconv.ParseUint(w[0], 10, 30)
	suite, known := SuiteNamed(w[1])
	method, key, _ := strings.Cut(w[2], ":")
	if err != nil || !known || !strings.EqualFold(method, "inline") {
		return c, false
	}
	for _, parameter := range w[3:] {
		// The others switch encryption or authentication off, or have keys change by themselves.
		if !strings.HasPrefix(parameter, "-") && !strings.HasPrefix(strings.ToUpper(parameter), "WSH=") {
			return c, false
		}
	}
	parts := strings.Split(key, "|")
	master, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(parts[0], "="))
	if err != nil || len(master) != suite.Key+suite.Salt {
		return c, false
	}
	c = crypto{tag: int(tag), suite: suite.Name, master: string(master)}
	if value, length, has := strings.Cut(parts[len(parts)-1], ":"); has {
		c.mki, ok = readMKI(value, length)
		return c, ok
	}
	return c, true
}

// maxMKI is the longest MKI, in octets (RFC 4568 section 6.1).
const maxMKI = 128

// readMKI returns the octets that identify a key in each packet.
func readMKI(value, length string) (string, bool) {
	size, err := strconv.Atoi(length)
	if err != nil || size < 1 || size > maxMKI || len(value) > 3*maxMKI {
		return "", false
	}
	n, ok := new(big.Int).SetString(value, 10)
	if !ok || n.Sign() < 0 {
		return "", false
	}
	octets := append(make([]byte, size), n.Bytes()...)
	return string(octets[len(octets)-size:]), true
}
