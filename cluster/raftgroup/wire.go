package raftgroup

import "fmt"

// kind is the type of a request to another node.
type kind byte

// The kinds. Their numbers are on the wire between versions: never change one.
const (
	kindPropose kind = 1 // body: a registry.Command; answer: a registry.Result
	kindSync    kind = 2 // answer: the log index that a read must have reached
	kindHas     kind = 3 // body: a server id; answer: 1 if it is a member, else 0
	kindReached kind = 4 // answered by any node: the index of its last log entry
	kindReaches kind = 5 // answered by any node; body: nodes, one a line; answer: 1 if it reaches all, else 0
)

// status is the result code of an answer.
type status byte

const (
	statusDone      status = 1 // body: the answer
	statusNotLeader status = 2 // not applied; retry at the leader
	statusUnknown   status = 3 // perhaps applied; body: the reason
	statusFailed    status = 4 // not applied, and a retry will not help; body: the reason
)

const wireVersion = 1

// message is a request or a response: a version, a kind or status, and a body.
type message[T ~byte] struct {
	is   T
	body []byte
}

func (m message[T]) encode() []byte { return append([]byte{wireVersion, byte(m.is)}, m.body...) }

func decodeMessage[T ~byte](data []byte) (message[T], error) {
	if len(data) < 2 {
		return message[T]{}, fmt.Errorf("a Raft message of %d bytes is too short", len(data))
	}
	if data[0] != wireVersion {
		return message[T]{}, fmt.Errorf("a Raft message of version %d; this node knows %d", data[0], wireVersion)
	}
	return message[T]{is: T(data[1]), body: data[2:]}, nil
}

type (
	request = message[kind]
	answer  = message[status]
)

func done(body []byte) answer { return answer{statusDone, body} }

func because(is status, err error) answer { return answer{is, []byte(err.Error())} }
