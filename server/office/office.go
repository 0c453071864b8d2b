package office

import (
	"context"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/registrar/phonerpc"
	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/office/codes"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/office/voicemail"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// stateFile is in the node's data directory.
const stateFile = "office.db"

// Config is the parts of a node that the features use.
type Config struct {
	Trail   codes.Trail
	Core    *callflow.Engine
	Reader  *replica.Reader
	Store   *sqlstore.Store
	DataDir string
	// StateBytes limits the memory of the office state.
	StateBytes int
	// Peers is nil outside a cluster.
	Peers *phonerpc.Office
	Push  *push.Gateways

	VoiceMail VoiceMailConfig
}

// System is the phone system of a node.
type System struct {
	State    *officestate.State
	Activity *activity.Board
	// Forwarding has the users' call forwarding and do not disturb.
	Forwarding *usersettings.Forwarding
	Presence   *presence.Service
	// Notifier serves the event packages.
	Notifier  *notifier.Service
	Mailboxes *mailbox.Mailboxes
	VoiceMail *voicemail.Application
	Groups    *groups.State

	config Config
	tasks  []func(context.Context) error
}

// New builds the features, and registers them with the call core. Call Run, and Close in the end.
func New(c Config) (*System, error) {
	node := c.Core.Node
	state, err := officestate.Open(officestate.Config{
		File: filepath.Join(c.DataDir, stateFile), Database: c.Store, Clock: node.Clock, Logger: node.Logger.ResetNamed("office"),
		MaxBytes: c.StateBytes,
	})
	if err != nil {
		return nil, err
	}
	s := &System{State: state, Activity: node.Activity, config: c}
	s.addNotifier()
	s.addForwarding()
	s.addGroups()
	s.addVoiceMail()
	s.addLamps()
	s.background(state.Run)
	if c.Peers != nil {
		s.background(c.Peers.Replicator(s.Activity, state).Run)
	}
	s.addPresence()
	s.addMessages()
	s.addPush()
	s.addParkAndPickup()
	s.addSoftphone()
	return s, nil
}

// background adds a task to Run. It must return when its context is done.
func (s *System) background(task func(context.Context) error) { s.tasks = append(s.tasks, task) }

// Run does the features' background work until ctx is done, or one of them fails.
func (s *System) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, task := range s.tasks {
		group.Go(func() error {
			return contain.Do("office", s.config.Core.Node.Logger, func() error { return task(ctx) })
		})
	}
	return group.Wait()
}

// Close closes the files.
func (s *System) Close() error { return s.State.Close() }
