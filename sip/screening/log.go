package screening

import "github.com/hashicorp/go-hclog"

// Log warns operators of a lockout or of distributed guessing. secrets is a plural such as "passwords".
func (r Ruling) Log(logger hclog.Logger, secrets string, args ...any) {
	if r.Locked > 0 {
		logger.Warn("too many wrong "+secrets+": the caller is locked out", append(args, "for", r.Locked)...)
	}
	if r.Strains {
		logger.Warn("brute-force attack on "+secrets+" from changing numbers or networks: callers get fewer attempts", args...)
	}
}
