package apitest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// portalModules are the files and folders under web/portal/assets, with the operations that they use.
var portalModules = map[string]string{
	"app.js":    "get-session sign-out",
	"socket.js": "open-socket",
	"views/account.js": `make-authenticator set-authenticator connect-identity disconnect-identity change-password list-sessions
		end-session`,
	"views/signin.js": "sign-in sign-in-sip-user forget-password show-link choose-password show-provider go-to-provider sign-in-by-provider",
	"views/people.js": "list-people add-person edit-person remove-person",
	"views/employees": "list-employees get-employee add-employee edit-employee remove-employee get-employee-defaults invite-person",
	"views/tokens.js": "list-tokens add-token edit-token remove-token",
	"views/audit.js":  "list-audit",
	"views/branding.js": `get-branding edit-branding upload-logo remove-logo get-customer-branding edit-customer-branding
		upload-customer-logo remove-customer-logo`,
	"views/webhook*": "list-webhooks add-webhook remove-webhook list-deliveries rotate-webhook-secret test-webhook",
	"views/spreadsheets.js": `export-accounts import-accounts export-customers import-customers export-numbers import-numbers export-rooms
		import-rooms export-sip-users import-sip-users export-contacts import-contacts`,

	"views/contacts.js": "list-contacts remove-contact",
	"views/blocked.js":  "list-blocked-callers remove-blocked-caller",
	"views/callers.js":  "add-contact edit-contact add-blocked-caller edit-blocked-caller",

	"views/captures.js":  "start-capture list-captures stop-capture download-capture remove-capture",
	"views/holds.js":     "list-holds add-hold remove-hold",
	"views/retention.js": "get-retention edit-retention list-customer-retention get-customer-retention edit-customer-retention",

	"views/cluster*": `get-cluster get-load acknowledge-alarms get-trust rotate-keys remove-node preview-drain-node drain-node
		preview-drain-site drain-site force-site get-journal discard-records requeue-records get-setup edit-setup list-warnings`,
	"views/codecs.js":    "list-codecs",
	"views/calls.js":     "list-calls get-call",
	"views/push.js":      "list-push-gateways put-push-gateway remove-push-gateway",
	"views/callrules.js": "list-call-rules add-call-rule edit-call-rule remove-call-rule",
	"views/carriers*": `list-carriers get-carrier put-carrier edit-carrier remove-carrier list-carrier-usage list-routes add-route
		get-carrier-figures
		remove-route make-test-call explain-destination list-ways`,

	"views/customers": `list-customers get-customer add-customer edit-customer remove-customer restore-customer restore-account
		block-account block-customer unblock-customer`,
	"views/accounts":    "list-accounts get-account add-account limit-account remove-account list-entries top-up adjust refund",
	"views/numbers":     "list-numbers add-number edit-number remove-number put-number-destination",
	"views/tariffs.js":  "list-tariffs get-tariff add-tariff edit-tariff remove-tariff restore-tariff set-tariff-waiting",
	"views/pricing":     "list-rates put-rate delete-rate import-rates",
	"views/products.js": "list-products get-product put-product edit-product remove-product",
	"views/usage.js":    "get-usage export-xdrs",
	"views/billing":     "get-statement export-statement get-account-statement export-account-statement list-revenue export-revenue",

	"views/room*":          "list-rooms get-person get-room add-room edit-room remove-room get-invitation send-invitation make-join-link",
	"views/rooms/owner.js": "get-room-owner set-room-owner",
	"views/conferences.js": "list-conferences get-conference",
	"views/running.js": `control-conference end-conference start-recording stop-recording control-participant
		call-into-room start-captions stop-captions`,
	"views/breakout.js":   "open-breakout-rooms close-breakout-rooms",
	"views/bans.js":       "eject-participant unban-participant",
	"views/ended.js":      "list-participants list-xdrs",
	"views/recordings.js": "list-recordings",
	"views/player.js":     "get-recording download-recording remove-recording",
	"views/prompts.js":    "list-prompts list-sentences add-prompt try-prompt hear-prompt remove-prompt",

	"views/personaldata.js":    "add-erasure list-erasures get-erasure export-personal-data",
	"views/billing/counts.js":  "list-counts export-counts",
	"views/accounts/prices.js": "list-prices",

	"views/film.js":           "get-film make-film download-film download-film-captions",
	"views/callrecordings.js": "list-user-recordings get-user-recording download-user-recording",
	"views/recordinglinks.js": "make-recording-link list-recording-links revoke-recording-link",

	"views/recordedvideo.js": "list-recorded-videos download-recorded-video",
	"views/transcripts.js":   "list-transcripts get-transcript list-transcript-lines download-transcript remove-transcript",

	"views/switchboard": `list-live-calls list-presence make-call answer-call end-call hold-call mute-call transfer-call deflect-call park-call
		record-phone-call`,
	"views/users.js": "list-sip-users get-sip-user list-unknown-registrations",
	"views/office*": `get-office edit-office add-sip-user edit-sip-user remove-sip-user reset-sip-password make-call-link
		list-call-links revoke-call-link revoke-call-links list-user-devices add-device edit-device reset-device remove-device
		get-speed-dials edit-speed-dials list-registrations`,
	"views/forwarding.js": "get-forwarding edit-forwarding",
	"views/voicemail.js": `list-mailboxes get-mailbox list-voice-messages download-voice-message edit-voice-message remove-voice-message
		download-greeting add-greeting remove-greeting put-mailbox-pin remove-mailbox-pin get-mailbox-listeners put-mailbox-listeners`,
	"views/calllog": "list-call-log export-call-log get-call-report",
	"views/groups*": `list-groups get-group add-group edit-group remove-group get-group-status put-agent-login put-night-key
		read-calendar`,
	"views/queues.js":     "list-queues take-next-caller",
	"views/callbacks.js":  "list-callbacks put-callback remove-callback",
	"views/applications*": "list-applications get-application add-application edit-application remove-application check-script list-example-scripts",
	"views/self":          "list-user-call-log get-phone-setup",
}

// withoutAPage are the reasons for which operations have no page.
var withoutAPage = map[string]string{
	"a second spelling for jambonz's clients": `jambonz-count-calls jambonz-list-calls jambonz-make-call jambonz-end-call jambonz-get-call
		jambonz-command-call jambonz-update-call jambonz-list-conferences jambonz-stop-listening jambonz-listen jambonz-list-queues
		jambonz-add-application jambonz-list-applications jambonz-get-application jambonz-remove-application`,
	"a step of a program that controls calls": `connect-numbers bridge-call join-call leave-call keys-call play-call whisper-call record-call
		redirect-call streams-call stop-call-streams stream-conference stop-conference-streams take-calls release-calls`,
	"the softphone uses it": "get-phone-credentials",
	"for files in git":      "export-configuration apply-configuration",
	"a feed for programs":   "read-events list-conference-events export-corrections",
	"a list or an overview shows the same fields": `get-number get-prompt get-participant get-presence get-xdr list-nodes list-sites
		get-site get-capture list-devices list-ad-hoc-conferences`,
	"a page does the same by another operation":                 "put-rates put-rate-batch put-sip-user conference-call list-user-calls",
	"its list is signed at the machine with the cluster's CA":   "revoke-nodes",
	"a step of the recovery procedure for a node's lost disk":   "settle-lost-node",
	"a step of a restore, which is done at the command line":    "get-replay hold-replay release-replay",
	"it reads the whole ledger, and so is for a scheduled task": "audit",
}

func TestEveryOperationHasAPageOrAReason(t *testing.T) {
	paths := map[string]string{}
	for name, op := range newFixture(t, false).operations() {
		paths[op.OperationID] = name
	}
	take := func(id string) string {
		path, found := paths[id]
		if !found {
			t.Errorf("%s is no operation, or is listed twice", id)
		}
		delete(paths, id)
		return path
	}
	for module, ids := range portalModules {
		source := portalSource(t, module)
		for id := range strings.FieldsSeq(ids) {
			// A module names an operation by its id on the WebSocket, and otherwise by the parts of its path.
			parts := slices.DeleteFunc(strings.Split(take(id), "/"), func(part string) bool { return strings.HasPrefix(part, "{") })
			last := parts[len(parts)-1]
			if !regexp.MustCompile(`['/](` + id + `|` + last + `)\b`).MatchString(source) {
				t.Errorf("%s does not use %s", module, id)
			}
		}
	}
	for _, ids := range withoutAPage {
		for id := range strings.FieldsSeq(ids) {
			take(id)
		}
	}
	for id, path := range paths {
		t.Errorf("%s (%s) has no page: give it one and list it in portalModules, or state a reason in withoutAPage", id, path)
	}
}

// portalSource returns the text of the files that match a pattern, or are in a folder that does.
func portalSource(t *testing.T, pattern string) (source string) {
	pattern = filepath.Join("../../web/portal/assets", pattern)
	files, _ := filepath.Glob(pattern) // the patterns are well-formed
	inside, _ := filepath.Glob(filepath.Join(pattern, "*"))
	for _, file := range slices.Concat(files, inside) {
		if filepath.Ext(file) == ".js" {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			source += string(text)
		}
	}
	return source
}
