package screening

import "github.com/conclave-voice/conclave/store"

// deviceOwner returns the user as logged in by the device that the credentials name, and whether they are right. The user may be zero.
func (c *credentials) deviceOwner(user store.SIPUser, method string) (_ store.SIPUser, right bool) {
	stored, found := user.Devices.Credential(c.device)
	ha1 := c.algorithm.ha1(store.SIPUser{HA1MD5: stored.HA1MD5, HA1SHA256: stored.HA1SHA256})
	user.ByDevice = stored.Tag
	return user, c.proves(ha1, method) && found
}

// verifyDevice ends Verify for the credentials of a device.
func (c *Challenger) verifyDevice(user store.SIPUser, method string, given *credentials, id nonceID) Verdict {
	switch user, right := given.deviceOwner(user, method); {
	case !right:
		return Verdict{Outcome: Revoked}
	case !c.counts.use(id, given.count):
		return Verdict{Outcome: Stale}
	default:
		return Verdict{Outcome: Accepted, User: user, Username: user.Username}
	}
}
