// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"ferrite/internal/sim"
)

// turn is a lock that may be held during a request, as a BMC answers nothing else while it fetches an image. A goroutine that waits for a
// sync.Mutex would stop a fake clock.
type turn chan struct{}

func (t turn) Lock()   { t <- struct{}{} }
func (t turn) Unlock() { <-t }

// BMC is the Redfish side of one simulated BMC.
type BMC struct {
	*vendor
	s          *Server
	index      int
	machine    *sim.BMC
	inFlight   atomic.Int32
	asked      atomic.Int64 // when the last request came, in Unix nanoseconds
	subscribed atomic.Bool
	wire       wire

	staleConsole atomic.Bool // an SSH session that has broken still has the console

	mu          turn // guards below; taken before the machine's lock
	fault       Fault
	updates     Updates
	flashTimes  FlashTimes
	stats       Stats
	certificate []byte
	lastID      int
	sessions    []*session
	badLogins   int // in a row
	lockedTill  time.Time
	awayTill    time.Time // the BMC restarts
	restarted   time.Time // when it last did
	readyAt     time.Time // from when it takes updates again
	switched    time.Time // last power command
	transition  string    // PoweringOn, PoweringOff, Paused or ""
	booted      time.Time // when the BMC saw the machine start
	delayed     []delayed
	clockOffset time.Duration

	boots        int // of the machine, when the BMC last looked
	board        int // likewise, the number of its board
	target, mode string
	newMode      modeChange
	httpBootURI  any // nil = none
	dell         dellState
	secureBoot   bool
	blinking     bool
	staging      []func() // changes for the next boot
	atRestart    func()   // the change for the BMC's next reset; nil = none
	serviceState string   // of the latest update without a task

	images                              [2]string // by slot; the CD is the machine's
	attributes, pending                 object    // of the BIOS, where they differ from the defaults
	volumes, subscriptions              []object
	tasks                               []*task
	biosVersion, bmcVersion, nicVersion string
	partVersions                        []string // of a GPU server, like partKinds
}

// Stats are the counters of a BMC.
type Stats struct {
	Connections    int      `json:"connections"`
	FullHandshakes int      `json:"full_handshakes"` // without a session ticket
	Requests       int      `json:"requests"`
	MostInFlight   int      `json:"most_in_flight"`
	TurnedAway     int      `json:"turned_away"` // requests that came while it worked on another
	Hung           int      `json:"hung"`        // requests that its fault has left without an answer
	Logins         int      `json:"logins"`      // sessions opened
	RefusedLogins  int      `json:"refused_logins"`
	Sessions       int      `json:"sessions"`
	Mutations      int      `json:"mutations"` // requests other than GET, sessions aside
	Uploads        int      `json:"uploads"`   // that have begun, whatever became of them
	Destroyed      bool     `json:"destroyed"` // the machine lost its power, or the BMC restarted, while flash was written
	Log            []string `json:"log"`       // the last 64 of those: method, path and body

	ShellInput string `json:"shell_input,omitempty"` // the last 1,024 bytes that its own shell has got over SSH
}

// Stats reads the counters.
func (b *BMC) Stats() Stats {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expireSessions()
	b.catchUp()
	s := b.stats
	s.Sessions, s.Log = len(b.sessions), append([]string{}, s.Log...)
	return s
}

// SystemPath is the path of the BMC's computer system.
func (b *BMC) SystemPath() string { return string(b.prefixed([]byte(b.system))) }

func (b *BMC) newID() string { b.lastID++; return strconv.Itoa(b.lastID) }

// catchUp applies what a boot or the passing of time has changed since the last request.
func (b *BMC) catchUp() {
	b.applyDue()
	b.beginOffWrites()
	if board := b.machine.Board().Number; board != b.board {
		b.board, b.sessions = board, nil
	}
	if boots := b.machine.Condition().Boots; boots != b.boots {
		b.boots, b.booted = boots, time.Now()
		b.tasks = slices.DeleteFunc(b.tasks, b.advance) // what has ended before the boot may have staged something for it
		for _, apply := range b.staging {
			apply()
		}
		b.staging = nil
		b.applyBIOS()
		b.reportMode()
	}
	b.tasks = slices.DeleteFunc(b.tasks, b.advance)
}

// stage makes a change now, or at the next boot if the vendor works so.
func (b *BMC) stage(apply func()) {
	if b.staged {
		b.atBoot(apply)
	} else {
		apply()
	}
}

func (b *BMC) atBoot(apply func()) { b.staging = append(last(b.staging, 63), apply) }

func last[T any](list []T, n int) []T { return list[max(0, len(list)-n):] }

// show is GET /bmcs/{i}/redfish of the control API.
func (s *Server) show(w http.ResponseWriter, _ *http.Request, i int) {
	b := s.BMC(i)
	b.mu.Lock()
	fault := b.fault
	b.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(struct {
		URL    string `json:"url"`
		Vendor string `json:"vendor"`
		Fault  Fault  `json:"fault"`
		CD     string `json:"cd"`
		Stats
	}{s.URL(i) + b.SystemPath(), b.name, fault, b.machine.CD(), b.Stats()})
}

// change is PUT /bmcs/{i}/redfish.
func (s *Server) change(w http.ResponseWriter, r *http.Request, i int) {
	var body struct {
		Fault Fault
		wireChange
	}
	d := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody))
	d.DisallowUnknownFields()
	err := d.Decode(&body)
	if err == nil {
		err = body.validate()
	}
	if err == nil {
		err = s.BMC(i).SetFault(body.Fault)
	}
	if err != nil {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(object{"error": `wanted an object like {"fault":"drip"}: ` + err.Error()})
		return
	}
	body.apply(s.BMC(i))
	s.show(w, r, i)
}
