package screening

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestADeviceLogsInAsItsUser(t *testing.T) {
	c, _ := newChallenger(t, 100)
	users := newUsers()
	alice, own := users.users["alice"], store.DeviceCredential{Tag: store.NewDeviceTag()}
	login := alice.DeviceLogin(own.Tag)
	own.HA1MD5, own.HA1SHA256 = HA1(login, realm, "its own")
	alice.Devices = store.DevicesOf([]store.Device{{Credential: own}})
	users.users["alice"] = alice
	for algorithm := range algorithms {
		request := func(name, password string) Request {
			return invite(newClient(t, c.Challenges(source, false)[algorithm], name, password).answer(called).String())
		}
		right := request(login, "its own")
		if v := verify(t, c, right, users); v.Outcome != Accepted || v.Username != "alice" || v.User.ByDevice != own.Tag {
			t.Errorf("the device: %+v", v)
		}
		for want, requests := range map[Outcome][]Request{
			Stale:    {right},
			Accepted: {request("alice", password)},
			Wrong:    {request("alice", "its own")},
			Revoked:  {request(login, password), request(alice.DeviceLogin(store.NewDeviceTag()), "its own"), request("m"+login, "its own")},
		} {
			for _, r := range requests {
				if v := verify(t, c, r, users); v.Outcome != want || v.User.ByDevice != "" {
					t.Errorf("%s: %+v, want %v", r.Authorization, v, want)
				}
			}
		}
	}
}
