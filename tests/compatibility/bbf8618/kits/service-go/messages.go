// What a node of service exchanges with the world.
//
// `dsys service start` has written it, from what `dsys service protocol` lists: there is
// nothing to change here. Nodes are named: "n1". A pointer is nil where there is none. A number
// that you do not set is sent as 0; only an empty string counts as left out, also of an
// enumeration, and has its default then.
package main

import "time"

// --- Enumerations ---

type Role string

const (
	RoleRegistry Role = "registry"
	RoleCaller   Role = "caller"
	RoleProvider Role = "provider"
)

type Action string

const (
	ActionLook     Action = "look"
	ActionCharge   Action = "charge"
	ActionNonsense Action = "nonsense"
)

type Status string

const (
	StatusOK          Status = "ok"
	StatusRefused     Status = "refused"
	StatusInvalid     Status = "invalid"
	StatusUnavailable Status = "unavailable"
	StatusUnknown     Status = "unknown"
	StatusTimedOut    Status = "timed_out"
)

// --- Values inside others ---

type Instance struct {
	ID      string `json:"id"`
	Address string `json:"address"`
}

// --- Messages ---

type Registration struct {
	Service  string   `json:"service"`
	Instance Instance `json:"instance"`
}

type Registered struct {
	ID string `json:"id"`
}

type Deregistration struct {
	ID string `json:"id"`
}

type Deregistered struct {
	ID string `json:"id"`
}

type Lookup struct {
	Service  string `json:"service"`
	Revision uint64 `json:"revision"`
	After    string `json:"after"`
	Limit    uint32 `json:"limit"`
}

type Instances struct {
	Service   string     `json:"service"`
	Revision  uint64     `json:"revision"`
	Instances []Instance `json:"instances"`
	IsLast    bool       `json:"is_last"` // default true
}

type Watch struct {
	Service  string `json:"service"`
	Revision uint64 `json:"revision"`
}

type Changes struct {
	Service  string     `json:"service"`
	Since    uint64     `json:"since"`
	Revision uint64     `json:"revision"`
	Joined   []Instance `json:"joined"`
	Left     []string   `json:"left"`
}

type Compacted struct {
	Service  string `json:"service"`
	Revision uint64 `json:"revision"`
}

type Call struct {
	Request uint64        `json:"request"`
	Attempt uint32        `json:"attempt"` // default 1
	Action  Action        `json:"action"`  // default "look"
	Key     string        `json:"key"`
	Within  time.Duration `json:"within"`
}

type CallReply struct {
	Request uint64 `json:"request"`
	Attempt uint32 `json:"attempt"` // default 1
	Status  Status `json:"status"`  // default "ok"
}

// --- Timers ---

type LeaseEnd struct {
	ID string `json:"id"`
}

type WatchInterval struct{}

type CallTimeout struct {
	Request uint64 `json:"request"`
	Attempt uint32 `json:"attempt"` // default 1
}

type RetryPause struct {
	Request uint64 `json:"request"`
}

// --- Records ---

type Started struct {
	Life uint64 `json:"life"`
}

// --- Outputs ---

type Attempted struct {
	Series string        `json:"series"`
	Status Status        `json:"status"` // default "ok"
	Took   time.Duration `json:"took"`
}

// --- Configuration ---

type ServiceConfig struct {
	Role          Role          `json:"role"`           // default "registry"
	Lease         time.Duration `json:"lease"`          // default 1s
	RevisionsKept uint32        `json:"revisions_kept"` // default 100
	Registry      string        `json:"registry"`
	Service       string        `json:"service"`
	WatchInterval time.Duration `json:"watch_interval"` // default 200ms
	Grace         time.Duration `json:"grace"`          // default 2s
	CallTimeout   time.Duration `json:"call_timeout"`   // default 100ms
	TravelTime    time.Duration `json:"travel_time"`    // default 20ms
	Attempts      uint32        `json:"attempts"`       // default 3
	RetryPercent  uint32        `json:"retry_percent"`  // default 20
	RetryBurst    uint32        `json:"retry_burst"`    // default 10
	Backoff       time.Duration `json:"backoff"`        // default 10ms
	BackoffMax    time.Duration `json:"backoff_max"`    // default 100ms
	OpenAfter     uint32        `json:"open_after"`     // default 5
	OpenTime      time.Duration `json:"open_time"`      // default 500ms
	KnowsKeys     bool          `json:"knows_keys"`     // default true
	Work          time.Duration `json:"work"`           // default 4ms
	WaitingMax    uint32        `json:"waiting_max"`    // default 10
}

// What can come in.
func init() {
	Register(
		Registration{}, Registered{}, Deregistration{}, Deregistered{}, Lookup{}, Instances{}, Watch{},
		Changes{}, Compacted{}, Call{}, CallReply{}, LeaseEnd{}, WatchInterval{}, CallTimeout{},
		RetryPause{}, Started{})
}
