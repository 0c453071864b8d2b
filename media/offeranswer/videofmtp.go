package offeranswer

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
)

// maxFmtp bounds the parameters of a video format, in bytes. The three parameter sets of H.265 take about half of it.
const maxFmtp = 400

var fmtpParameter = regexp.MustCompile(`^[\w.-]+(=[\w+/=,.:-]+)?$`)

// videoFmtp are the parameters of a video format, separated by semicolons. Their order stays, because H.263 lists sizes by preference.
type videoFmtp string

// readVideoFmtp leaves out the parameters that are malformed or repeated, or do not fit.
func readVideoFmtp(text string) (p videoFmtp) {
	const maxParameters = 32
	parameters := words(strings.ReplaceAll(text, ";", " "))
	for _, parameter := range parameters[:min(len(parameters), maxParameters)] {
		name, value, _ := strings.Cut(strings.ToLower(parameter), "=")
		if len(p)+len(parameter) >= maxFmtp || !fmtpParameter.MatchString(parameter) || p.get(name) != "" {
			continue
		}
		if !slices.Contains([]string{"sprop-parameter-sets", "sprop-vps", "sprop-sps", "sprop-pps"}, name) || isBase64List(value) {
			p = p.add(parameter)
		}
	}
	return p
}

func isBase64List(list string) bool {
	return !slices.ContainsFunc(strings.Split(list, ","), func(item string) bool {
		_, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(item, "="))
		return err != nil
	})
}

func (p videoFmtp) add(parameter string) videoFmtp {
	return videoFmtp(strings.TrimPrefix(string(p)+";"+parameter, ";"))
}

// get returns a parameter's value, or "".
func (p videoFmtp) get(name string) string {
	for parameter := range strings.SplitSeq(string(p), ";") {
		if key, value, _ := strings.Cut(parameter, "="); strings.EqualFold(key, name) {
			return value
		}
	}
	return ""
}

// set makes a parameter the first.
func (p videoFmtp) set(name, value string) videoFmtp {
	return videoFmtp(strings.TrimSuffix(name+"="+value+";"+string(p.without(name+"=")), ";"))
}

// without removes the parameters that have a prefix.
func (p videoFmtp) without(prefix string) (rest videoFmtp) {
	for parameter := range strings.SplitSeq(string(p), ";") {
		if !strings.HasPrefix(strings.ToLower(parameter), prefix) {
			rest = rest.add(parameter)
		}
	}
	return rest
}
