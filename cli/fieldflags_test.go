package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func TestFlagsFillTheRequest(t *testing.T) {
	for _, c := range []struct {
		table       fields.Table
		request     any
		flags, want string
	}{
		{fields.Accounts, new(v1.AccountLimits), "", `{}`},
		{fields.Accounts, new(v1.AccountLimits), "--video=false --low-balance= --calls-a-day 5",
			`{"lowBalance":"","video":false,"calls":{"aDay":"5.00"}}`},
		{fields.Accounts, new(v1.AccountLimits), "--max-call-time 1500ms", "--max-call-time 1.5s: write whole seconds, from 0 up to 168h0m0s"},
		{fields.Rooms, new(v1.RoomEdit), "--early 1500ms", `{"schedule":{"earlySeconds":1}}`},
		{fields.Rooms, new(v1.RoomEdit), "--moderator-code 1234 --after-partition bridge", `{"hostCode":"1234","afterCut":"bridge"}`},
		{fields.Rooms, new(v1.RoomEdit), "--host-code 1234 --after-cut=bridge", `{"hostCode":"1234","afterCut":"bridge"}`},
		{fields.Rooms, new(v1.NewRoom), "", `{"name":"","codeDigits":6}`},
		{fields.Devices, new(v1.DeviceEdit), "--keys 101,\r\n102\n103\n", `{"keys":["101","102","103"]}`},
		{fields.Carriers, new(v1.CarrierEdit), "--off", `{"off":true}`},
	} {
		var got []byte
		cmd := &cobra.Command{SilenceErrors: true, SilenceUsage: true, RunE: func(*cobra.Command, []string) (err error) {
			got, err = json.Marshal(c.request)
			return err
		}}
		editFlags(cmd, c.table, c.request).SetArgs(strings.Split(c.flags, " "))
		if err := cmd.Execute(); err != nil {
			got = []byte(err.Error())
		}
		if string(got) != c.want {
			t.Errorf("%s %s gives %s, want %s", c.table.Name, c.flags, got, c.want)
		}
	}
}
