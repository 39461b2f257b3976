// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// household is a parent with a child that it feeds and another one, which may have power of its own. Each has a machine.
type household struct {
	*world
	parent, child, other string
	machines             map[string]*machine
	mu                   sync.Mutex
	order                []string // commands as they left: "child off"
}

func newFamily(t *testing.T, own bool) *household {
	f := &household{machines: map[string]*machine{}}
	f.world = newWorld(t, func(c *Config) {
		for _, name := range []string{"parent", "child", "other"} {
			f.machines[name] = &machine{power: node.PowerOff, check: func(_ *node.Node, a bmc.Action) {
				f.mu.Lock()
				defer f.mu.Unlock()
				f.order = append(f.order, name+" "+string(a))
			}}
		}
		c.Drivers["ipmitool"].Power = f
	})
	born := func(name, parent string, own bool) string {
		return f.create(func(n *node.Node) {
			n.Name, n.ParentNode = name, parent
			n.DriverInfo = map[string]any{"ipmi_address": "127.0.0." + map[string]string{"parent": "1", "child": "2", "other": "3"}[name], "has_dedicated_power_supply": own}
		})
	}
	f.parent = born("parent", "", false)
	f.child, f.other = born("child", f.parent, false), born("other", f.parent, own)
	return f
}

func (f *household) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	return f.machines[n.Name].PowerState(ctx, n)
}

func (f *household) SetPower(ctx context.Context, n *node.Node, a bmc.Action, p bmc.Permit) error {
	return f.machines[n.Name].SetPower(ctx, n, a, p)
}

func (f *household) power(id string, target node.PowerState) *node.Node {
	f.t.Helper()
	f.must(id, node.SetPower{Target: target})
	return f.wait(id, "the end of "+string(target), idle)
}

// TestParentsAndChildrenArePoweredInOrder (spec power.md section 3): a parent is on before its child, and off after it; a node with its own power supply
// is left alone, and a reboot switches nobody else.
func TestParentsAndChildrenArePoweredInOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.power(f.other, node.PowerOn)
		if n := f.power(f.child, node.PowerOn); n.PowerState != node.PowerOn || n.LastError != "" {
			t.Errorf("the child: %q %s", n.PowerState, n.LastError)
		}
		f.power(f.parent, node.Rebooting)
		if n := f.power(f.parent, node.PowerOff); n.PowerState != node.PowerOff || n.LastError != "" {
			t.Errorf("the parent: %q %s", n.PowerState, n.LastError)
		}
		want := []string{"other on", "parent on", "child on", "parent off", "parent on", "child off", "parent off"}
		if !slices.Equal(f.order, want) {
			t.Errorf("commands %q, wanted %q", f.order, want)
		}
	})
}

// TestParentStaysOnWhenAChildDoes: no child loses power.
func TestParentStaysOnWhenAChildDoes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.power(f.child, node.PowerOn)
		f.machines["child"].set(func() { f.machines["child"].sendErr = errors.New("stuck") })
		n := f.power(f.parent, node.PowerOff)
		if n.PowerState != node.PowerOn || !strings.Contains(n.LastError, "node "+f.child+" must be \"power off\" first") || !strings.Contains(n.LastError, "stuck") {
			t.Errorf("the parent is %q: %s", n.PowerState, n.LastError)
		}
		if f.machines["parent"].sent() != "[on]" {
			t.Errorf("it was sent %s", f.machines["parent"].sent())
		}
	})
}

func TestAParentChecksAllChildrenBeforeItSwitchesOne(t *testing.T) {
	for name, nested := range map[string]bool{"a busy child": false, "a busy grandchild": true} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				f := newFamily(t, false)
				busy, itsMachine := f.other, f.machines["other"]
				if nested {
					itsMachine = &machine{power: node.PowerOff}
					f.machines["grandchild"] = itsMachine
					busy = f.create(func(n *node.Node) { n.Name, n.ParentNode = "grandchild", f.other })
				}
				f.power(f.child, node.PowerOn)
				f.power(busy, node.PowerOn)

				gate := make(chan struct{})
				defer close(gate)
				itsMachine.set(func() { itsMachine.gate = gate })
				f.must(busy, node.SetPower{Target: node.Rebooting})

				n := f.power(f.parent, node.PowerOff)
				require.Contains(t, n.LastError, "Node "+busy+" is locked")
				for _, name := range []string{"parent", "child", "other"} {
					require.Equal(t, "[on]", f.machines[name].sent(), name)
				}
			})
		})
	}
}

// The correction is committed first, and finds its parent off only when it is about to begin.
func TestAChildsCorrectionDoesNotStartAParentThatWasShutDown(t *testing.T) { // P8
	for _, recorded := range []node.PowerState{node.PowerOff, node.PowerUnknown} {
		correctChild(t, recorded)
	}
}

func correctChild(t *testing.T, parent node.PowerState) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.power(f.child, node.PowerOn)
		f.power(f.parent, node.SoftPowerOff)
		f.writeElsewhere(f.parent, func(n *node.Node) { n.PowerState = parent })
		f.machines["child"].set(func() { f.machines["child"].power = node.PowerOff })

		f.writeElsewhere(f.child, func(n *node.Node) {
			n.TargetPowerState = node.PowerOn
			n.Intent = &node.Intent{ID: "op", Verb: node.VerbPower, Phase: "on", Class: node.Repeat, Target: node.PowerOn, Sync: true, Owner: n.Owner}
		})
		f.f.Reconcile()

		n := f.wait(f.child, "the end", idle)
		require.Contains(t, n.LastError, errParentOff.Error())
		require.Equal(t, []string{"parent on", "child on", "parent soft off"}, f.order)
	})
}

// TestSistersWaitForTheirParent: both come on, though it takes the parent longer to do so than a request waits for a lock.
func TestSistersWaitForTheirParent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, false)
		gate := make(chan struct{})
		f.machines["parent"].set(func() { f.machines["parent"].gate = gate })
		f.must(f.child, node.SetPower{Target: node.PowerOn})
		f.wait(f.parent, "power on", func(n *node.Node) bool { return switchingTo(n, node.PowerOn) })
		f.must(f.other, node.SetPower{Target: node.PowerOn})
		if _, err := f.do(f.parent, node.SetMaintenance{On: true}); err == nil { // as long as a request waits
			t.Error("the parent was not locked")
		}
		close(gate)
		for _, id := range []string{f.child, f.other} {
			if n := f.wait(id, "the end", idle); n.PowerState != node.PowerOn || n.LastError != "" {
				t.Errorf("%s is %q: %s", n.Name, n.PowerState, n.LastError)
			}
		}
	})
}

// TestNobodyWaitsForHimself: nodes that are one another's parents, as older records may have it, are switched as if they had none.
func TestNobodyWaitsForHimself(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		n, _ := f.store.Node(f.parent)
		want := n.Clone()
		want.ParentNode = f.child
		f.must(f.parent, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"parent_node"}})
		for _, target := range []node.PowerState{node.PowerOn, node.PowerOff} {
			if n := f.power(f.child, target); n.PowerState != target || n.LastError != "" {
				t.Errorf("%s: %q %s", target, n.PowerState, n.LastError)
			}
		}
	})
}

// refuses checks that the parent refuses a request for its only protected child, and stays on.
func (f *household) refuses(m node.Msg, why string) {
	f.t.Helper()
	f.wait(f.parent, "its children in the index", func(*node.Node) bool { return len(f.f.Family.Children(f.parent)) == 3 })
	_, err := f.f.Do(context.Background(), f.parent, node.Meta{}, m)
	if e, ok := errors.AsType[*node.Error](err); !ok || e.Kind != node.Conflict || !strings.Contains(e.Text, why) {
		f.t.Errorf("%+v: %v, wanted a conflict with %q", m, err, why)
	}
	if n := f.wait(f.parent, "no operation", idle); n.PowerState != node.PowerOn {
		f.t.Errorf("%+v: the parent is %q", m, n.PowerState)
	}
}

func TestParentKeepsPowerWhileAChildFlashes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.power(f.parent, node.PowerOn)
		id := f.create(func(n *node.Node) {
			n.Name, n.ParentNode, n.Maintenance = "flashing", f.parent, true
			n.Guard = node.Guard{RaisedFor: "firmware.await_task"}
		})
		for _, target := range []node.PowerState{node.Rebooting, node.PowerOff} {
			f.refuses(node.SetPower{Target: target}, id+" may still run")
		}
	})
}

func TestARawCommandToAParentWaitsForItsChildsFlash(t *testing.T) { // S17
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.power(f.parent, node.PowerOn)
		f.create(func(n *node.Node) {
			n.Name, n.ParentNode = "flashing", f.parent
			n.Guard = node.Guard{Task: &node.BMCTask{Step: "firmware.update", Path: "/t"}}
		})
		f.refuses(node.CallVendor{Method: node.VerbRaw, Raw: []byte{0, 2, 0}}, "has its power from this machine") // chassis control: power down
	})
}

func TestParentKeepsPowerForAChildThatWasEnrolledInUse(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFamily(t, true)
		f.power(f.parent, node.PowerOn)
		f.machines["database"] = &machine{power: node.PowerOn}
		id := f.create(func(n *node.Node) {
			n.Name, n.ParentNode, n.Retired, n.RetiredReason = "database", f.parent, true, node.InUsePrefix+"yes"
		})
		for _, target := range []node.PowerState{node.Rebooting, node.PowerOff} {
			f.refuses(node.SetPower{Target: target}, id+") has its power from this machine. The machine was in use")
		}
		f.power(id, node.PowerOff)
		if n := f.power(f.parent, node.PowerOff); n.PowerState != node.PowerOff {
			t.Errorf("after the child was switched off: %q, %s", n.PowerState, n.LastError)
		}
	})
}
