// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// Switch stands for all switches that Neutron configures. Its ports are named "switch_id/port_id", as in Port.Links, and each is in at
// most one network. Operations do not wait for each other, so the one that ends last decides.
type Switch struct {
	closed context.Context

	mu        sync.Mutex
	networks  map[string]string // IDs, by switch port
	history   map[string][]*SwitchOp
	overtaken []string
	faults    []*switchFault
	witness   func(SwitchOp)
}

// SwitchAction is what Neutron asks of a switch port.
type SwitchAction string

// The actions.
const (
	Plug   SwitchAction = "plug"   // into a network, out of any other
	Unplug SwitchAction = "unplug" // out of whichever network it is in by then
)

// SwitchOp is one operation on a switch port.
type SwitchOp struct {
	Action      SwitchAction
	SwitchPort  string
	Network     string // the ID of the Neutron port's network
	NeutronPort string
	Began       time.Time
	Ended       time.Time // when it took effect or failed; zero = it is under way
	Failed      bool      // it has had no effect
}

// SwitchFault says which operations are slow or fail. An empty condition matches all.
type SwitchFault struct {
	Action     SwitchAction
	SwitchPort string
	Network    string
	Skip       int // matching operations that pass first
	Times      int // operations that are hit; 0 means one, Always all

	Delay time.Duration // passes before the effect, and before Neutron's answer
	Fail  bool          // there is no effect; Neutron answers 500 for a plug, and hides the failure of an unplug
}

type switchFault struct {
	SwitchFault
	seen int
}

func (f *switchFault) hits(op *SwitchOp) bool {
	admits := func(wanted, found string) bool { return wanted == "" || wanted == found }
	if !admits(string(f.Action), string(op.Action)) || !admits(f.SwitchPort, op.SwitchPort) || !admits(f.Network, op.Network) {
		return false
	}
	f.seen++
	hit := f.seen - f.Skip
	return hit > 0 && (f.Times == Always || hit <= max(f.Times, 1))
}

// Switch returns the cloud's switch.
func (c *Cloud) Switch() *Switch { return c.fabric }

// Inject adds a fault, and returns the function that removes it. An operation is hit by the first fault that applies to it.
func (s *Switch) Inject(f SwitchFault) (remove func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	added := &switchFault{SwitchFault: f}
	s.faults = append(s.faults, added)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.faults = slices.DeleteFunc(s.faults, func(f *switchFault) bool { return f == added })
	}
}

// Witness sets the function that sees each operation when it has begun and when it has ended. It runs without a lock, before Neutron's answer.
func (s *Switch) Witness(see func(SwitchOp)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.witness = see
}

func (s *Switch) report(op *SwitchOp) {
	s.mu.Lock()
	see, seen := s.witness, *op
	s.mu.Unlock()
	if see != nil {
		see(seen)
	}
}

// Network returns the ID of the network that a switch port is in now; "" = none.
func (s *Switch) Network(switchPort string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.networks[switchPort]
}

// Networks returns the same for all switch ports that are in a network.
func (s *Switch) Networks() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.networks)
}

// History returns the operations on a switch port in the order in which they began, including those that are under way.
func (s *Switch) History(switchPort string) (ops []SwitchOp) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, op := range s.history[switchPort] {
		ops = append(ops, *op)
	}
	return ops
}

// Overtaken describes each operation so far that began while another one on its switch port was under way.
func (s *Switch) Overtaken() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.overtaken)
}

// configure runs an action on the switch ports of a Neutron port, one after the other, and stops at the first that fails.
func (s *Switch) configure(action SwitchAction, p Port) (ok bool) {
	for _, link := range p.Links() {
		op := &SwitchOp{Action: action, SwitchPort: link, Network: p.NetworkID, NeutronPort: p.ID}
		f := s.begin(op)
		s.report(op)
		if f.Delay > 0 {
			select {
			case <-time.After(f.Delay):
			case <-s.closed.Done():
				return false
			}
		}
		s.end(op, f.Fail)
		if s.report(op); f.Fail {
			return false
		}
	}
	return true
}

func (s *Switch) begin(op *SwitchOp) SwitchFault {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, earlier := range s.history[op.SwitchPort] {
		if earlier.Ended.IsZero() {
			s.overtaken = append(s.overtaken, fmt.Sprintf("on switch port %s, the %s for network %s began during the %s for network %s",
				op.SwitchPort, op.Action, op.Network, earlier.Action, earlier.Network))
		}
	}
	op.Began = time.Now()
	s.history[op.SwitchPort] = append(s.history[op.SwitchPort], op)
	for _, f := range s.faults {
		if f.hits(op) {
			return f.SwitchFault
		}
	}
	return SwitchFault{}
}

func (s *Switch) end(op *SwitchOp, failed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	op.Ended, op.Failed = time.Now(), failed
	switch {
	case failed:
	case op.Action == Plug:
		s.networks[op.SwitchPort] = op.Network
	default:
		delete(s.networks, op.SwitchPort)
	}
}

// preset puts the switch ports of a Neutron port into its network, without an operation.
func (s *Switch) preset(p Port) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, link := range p.Links() {
		s.networks[link] = p.NetworkID
	}
}
