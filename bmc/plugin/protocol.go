// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

const (
	version     = 1
	maxLine     = 16 << 10 // bytes of a line that a program prints
	maxValue    = 1024     // bytes of a node's value, and of a program's message
	maxParallel = 64
)

// The calls of the protocol.
const (
	callHello    = "hello"
	callPower    = "power"
	callSetPower = "set_power"
	callBoot     = "boot"
	callSetBoot  = "set_boot"
)

// failure is an error that a program may answer with.
type failure string

const (
	failed      failure = "failed"
	refused     failure = "refused"
	badLogin    failure = "login"
	expired     failure = "expired"
	unsupported failure = "unsupported"
)

var (
	failures    = []failure{failed, refused, badLogin, expired, unsupported}
	powerStates = map[string]node.PowerState{"on": node.PowerOn, "off": node.PowerOff}
)

type request struct {
	ID      uint64 `json:"id"`
	Call    string `json:"call"`
	Version int    `json:"version,omitzero"`
	*machine
	State      string  `json:"state,omitzero"`
	Device     string  `json:"device,omitzero"`
	Persistent *bool   `json:"persistent,omitzero"`
	Deadline   float64 `json:"deadline,omitzero"`               // seconds on the sharedClock
	LoginWorks bool    `json:"login_works,omitzero"`            // of a power command: the device's last call with this login has succeeded
	Novelty    bool    `json:"key_of_a_later_version,omitzero"` // only Check sends it

	asker  any  // identifies a user's request; nil = the conductor's own work
	isPoll bool // of the power sync
}

func (q request) isCommand() bool { return q.Call == callSetPower || q.Call == callSetBoot }

type answer struct {
	ID                     uint64
	Error                  failure
	Version, Parallel      int
	Message, State, Device string
	Persistent             bool
	Lists                  bool // of the greeting: commas in a system separate outlets
	Partial                bool // only some outlets of the list are on
	MaybeLogin             bool `json:"maybe_login"`

	breach bool // it stands in for an answer that the protocol does not allow
}

// signs returns what a reading says about the machine's health.
func (a answer) signs() health.Signs {
	if a.Partial {
		return health.Heard | health.OutletOff
	}
	return health.Heard
}

// lacks returns what is missing in an answer to a call; "" = nothing.
func (a answer) lacks(call string) string {
	switch {
	case call == callHello && a.Version != version:
		return fmt.Sprintf(`"version": %d`, version)
	case a.Error != "" && !slices.Contains(failures, a.Error):
		return fmt.Sprintf("one of the errors %q", failures)
	case a.Error == "" && call == callPower && powerStates[a.State] == "":
		return `"state": "on" or "off"`
	default:
		return ""
	}
}

// machine is all that a program learns of a node.
type machine struct {
	Address  string `json:"address"`
	Port     string `json:"port"`
	System   string `json:"system"`
	Username string `json:"username"`
	Password string `json:"password"`
}

func machineOf(n *node.Node) (*machine, error) {
	m := new(machine)
	fields := []*string{&m.Address, &m.Port, &m.System, &m.Username, &m.Password}
	for i, key := range keys {
		if value := n.DriverInfo[key]; value != nil {
			*fields[i] = fmt.Sprint(value)
		}
		if len(*fields[i]) > maxValue {
			return nil, node.Refuse("Validate", n, node.Invalid, "%s is too long: wanted at most %d bytes.", key, maxValue)
		}
	}

	m.Address = node.Host(node.Text(n.DriverInfo[keyAddress]))
	if m.Address == "" || strings.ContainsAny(m.Address, "/@ ") {
		return nil, node.Refuse("Validate", n, node.Invalid, "Set %s to a host name or an IP address.", keyAddress)
	}
	if _, err := strconv.ParseUint(m.Port, 10, 16); err != nil && m.Port != "" {
		return nil, node.Refuse("Validate", n, node.Invalid, "Set %s to a number up to 65535, or remove it.", keyPort)
	}
	return m, nil
}

// endpoint names the machine's device.
func (m *machine) endpoint() string {
	return strings.TrimSuffix(net.JoinHostPort(m.Address, m.Port), ":")
}
