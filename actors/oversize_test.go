// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

func numberedMAC(i int) string { return fmt.Sprintf("52:54:00:00:%02x:%02x", i>>8, i&255) }

// seed stores resources past the rules, as an older version without limits may have.
func seed[T any](w *world, count int, one func(i int, id string) *T) {
	w.t.Helper()
	kind := persistence.KindOf[T]()
	for i := 0; i < count; {
		var tx persistence.Tx
		for ; i < count && len(tx.Put) < 250; i++ {
			key := persistence.Key{Kind: kind, ID: uuid.NewString()}
			x := one(i, key.ID)
			tx.If, tx.Put = []persistence.Cond{{Key: key}}, append(tx.Put, persistence.Put{Key: key, Value: x, Uniq: kind.Info().Unique(x)})
		}
		_, err := w.store.Commit(context.Background(), tx)
		require.NoError(w.t, err)
	}
}

func (w *world) seedPorts(owner string, count int, internal func(i int) map[string]any) {
	w.t.Helper()
	seed(w, count, func(i int, id string) *inventory.Port {
		return &inventory.Port{UUID: id, NodeUUID: owner, Address: numberedMAC(i), InternalInfo: internal(i)}
	})
}

func noVIF(int) map[string]any { return nil }

func TestNodeWithMoreResourcesThanOneEntryHoldsIsDeleted(t *testing.T) {
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.manageable()
		w.seedPorts(id, inventory.MaxPerNode+10, noVIF)
		seed(w, 300, func(_ int, own string) *inventory.Portgroup { return &inventory.Portgroup{UUID: own, NodeUUID: id} })
		seed(w, 300, func(_ int, own string) *inventory.VolumeConnector {
			return &inventory.VolumeConnector{UUID: own, NodeUUID: id, Type: "iqn", ConnectorID: own}
		})
		seed(w, 300, func(i int, own string) *inventory.VolumeTarget {
			return &inventory.VolumeTarget{UUID: own, NodeUUID: id, BootIndex: i}
		})

		var entries atomic.Int32
		w.store.SetHook(func(persistence.Tx) memory.Fault {
			if entries.Add(1) == 4 {
				return memory.Fault{Err: persistence.ErrNoQuorum}
			}
			return memory.Fault{}
		})
		_, err := w.do(id, node.DeleteNode{})
		require.ErrorContains(t, err, "no quorum")
		_, exists := w.store.Node(id)
		require.True(t, exists, "the node goes last, so an interruption leaves no port without a node")
		require.Equal(t, 300, w.store.Len(persistence.KindPortgroup), "groups go after their ports")

		w.must(id, node.DeleteNode{})
		for _, kind := range append(persistence.OfNodes(), persistence.KindNode) {
			assert.Zero(t, w.store.Len(kind), kind.Info().Name)
		}
		_, held := w.store.Holder("mac/" + numberedMAC(0))
		assert.False(t, held)
	})
}

func TestPortBeyondTheLimitIsRefused(t *testing.T) {
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		full, other := w.manageable(), w.manageable()
		w.seedPorts(full, inventory.MaxPerNode-1, noVIF)
		port := func(i int) node.Msg {
			return inventory.CreatePort{Port: &inventory.Port{UUID: uuid.NewString(), Address: numberedMAC(inventory.MaxPerNode + i)}}
		}
		last := *w.must(full, port(0)).(*inventory.Port)
		_, err := w.do(full, port(1))
		require.ErrorContains(t, err, "would have 4097 resources of type port: wanted at most 4096")

		moved := *w.must(other, port(2)).(*inventory.Port)
		moved.NodeUUID = full
		_, err = w.do(other, inventory.UpdatePort{Want: &moved, Changed: []string{"node_uuid"}})
		require.ErrorContains(t, err, "wanted at most 4096")

		last.Description = "it can still be changed"
		w.must(full, inventory.UpdatePort{Want: &last, Changed: []string{"description"}})
	})
}

func TestUndeployDetachesMoreVIFsThanOneEntryHolds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.manageable()
		w.provision(id, node.SetProvision{Verb: "adopt"}, node.Active)
		w.seedPorts(id, 600, func(i int) map[string]any { return map[string]any{"tenant_vif_port_id": fmt.Sprint("vif", i)} })
		w.provision(id, node.SetProvision{Verb: "deleted"}, node.Available)
		ports := persistence.Of[inventory.Port](w.store, id)
		assert.Len(t, ports, 600)
		assert.Empty(t, inventory.VIFs(ports, nil))
	})
}

// fill grows a node's extra until the log takes no further byte.
func (w *world) fill(id string) {
	w.t.Helper()
	for size, step := 0, 256<<10; step > 0; step /= 2 {
		n := w.wait(id, "rest", idle)
		want := n.Clone()
		want.Extra = map[string]any{"filler": strings.Repeat("x", size+step)}
		if _, err := w.do(id, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"extra"}}); err == nil {
			size += step
		} else {
			require.ErrorContains(w.t, err, "too large for the log")
		}
	}
}

func TestFullRecordCanBeUndeployedAndDeleted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Encoder = &notify.Encoder{} })
		id := w.manageable()
		w.provision(id, node.SetProvision{Verb: "adopt"}, node.Active)
		w.fill(id)
		w.must(id, node.SetPower{Target: node.PowerOn})
		w.wait(id, "power on", func(n *node.Node) bool { return idle(n) && n.PowerState == node.PowerOn })
		w.end()
		w.start(self(), nil) // with notifications, each of which repeats the record
		w.provision(id, node.SetProvision{Verb: "deleted"}, node.Available)
		w.must(id, node.DeleteNode{})
	})
}

func TestRequestThatUndoesNothingIsRefusedRatherThanUnreported(t *testing.T) { // N1
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Encoder = &notify.Encoder{} })
		id := w.manageable()
		w.fill(id)
		w.end()
		w.start(self(), nil)
		for _, m := range []node.Msg{node.SetPower{Target: node.PowerOn}, node.SetMaintenance{On: true}, node.SetProvision{Verb: "provide"}} {
			_, err := w.do(id, m)
			require.ErrorContains(t, err, "extra/filler", m.MsgName())
		}
		n := w.wait(id, "rest", idle)
		want := n.Clone()
		want.Extra = nil
		w.must(id, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"extra"}, Removed: []string{"extra"}})
		w.must(id, node.SetPower{Target: node.PowerOn})
	})
}

// relabeler is an inspector that describes each port anew, and sets the node's extra to a text of some size.
type relabeler struct{ extra int }

func (r relabeler) Process(at inventory.Around, _ node.Inspection, _ bool, _ []*inventory.InspectionRule) (result inventory.Inspected) {
	result.Want, result.Changed = at.Node.Clone(), []string{"extra"}
	result.Want.Extra = map[string]any{"report": strings.Repeat("x", r.extra)}
	for _, p := range at.Ports {
		changed := *p
		changed.Description = "inspected"
		result.Ports = append(result.Ports, &changed)
	}
	return result
}

func TestSplitInspectionChangesAllPortsOrNone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			extra, changed int
			end            node.State
		}{{1, 400, node.Manageable}, {600 << 10, 0, node.InspectFailed}} {
			w := newWorld(t, func(cfg *Config) {
				cfg.Inspector = relabeler{c.extra}
				cfg.Drivers["fake"] = &bmc.Driver{Skills: &fake.Skills, Steps: inspecting{}, Power: &machine{power: node.PowerOff}}
			})
			id := w.create(func(n *node.Node) { n.Driver, n.Interfaces = "fake-hardware", map[string]string{"inspect": "fake"} })
			w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
			w.seedPorts(id, 400, noVIF)
			w.provision(id, node.SetProvision{Verb: "inspect"}, c.end)
			changed := slices.DeleteFunc(persistence.Of[inventory.Port](w.store, id), func(p *inventory.Port) bool { return p.Description == "" })
			assert.Len(t, changed, c.changed, c.end)
			if n, _ := w.store.Node(id); c.end == node.InspectFailed {
				assert.Contains(t, n.LastError, "extra/report")
			}
		}
	})
}

// inspecting is a driver whose steps report an empty inspection.
type inspecting struct{}

func (inspecting) RunStep(context.Context, bmc.StepCall) (bmc.StepResult, error) {
	return bmc.StepResult{Learned: &node.Learned{Inspection: &node.Inspection{}}}, nil
}

// verbose is a driver whose steps report more than a record holds.
type verbose struct{ then []node.StepSpec }

func (v verbose) RunStep(context.Context, bmc.StepCall) (bmc.StepResult, error) {
	return bmc.StepResult{Learned: &node.Learned{Internal: map[string]any{"report": strings.Repeat("x", 600<<10)}, Then: v.then}}, nil
}

func TestStepWhoseResultCannotBeStoredEndsItsFlow(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for want, driver := range map[node.State]verbose{node.CleanFailed: {}, node.CleanHold: {[]node.StepSpec{node.RebootStep}}} {
			w := newWorld(t, func(c *Config) {
				c.Drivers["fake"] = &bmc.Driver{Skills: &fake.Skills, Steps: driver, Power: &machine{power: node.PowerOff}}
			})
			id := w.create(func(n *node.Node) { n.Driver, n.Interfaces = "fake-hardware", map[string]string{"bios": "fake"} })
			w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
			w.provision(id, node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "bios", Step: "factory_reset"}}}, want)
			n, _ := w.store.Node(id)
			assert.Contains(t, n.LastError, "the result of the step cannot be stored")
			assert.Contains(t, n.LastError, "driver_internal_info/report")
		}
	})
}

func TestStepsBeyondTheLimitsAreRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.manageable()
		large := func(size int) node.StepSpec {
			return node.StepSpec{Interface: "bios", Step: "apply_configuration", Args: map[string]any{"settings": strings.Repeat("x", size)}}
		}
		for want, steps := range map[string][]node.StepSpec{
			"found 10001 steps, wanted at most 10000": make([]node.StepSpec, node.MaxSteps+1),
			"wanted at most 262144":                   {waitStep(1)[0], large(300 << 10)},
			"wanted at most 1048576":                  {large(220 << 10), large(220 << 10), large(220 << 10), large(220 << 10), large(220 << 10)},
		} {
			_, err := w.do(id, node.SetProvision{Verb: "clean", CleanSteps: steps})
			require.ErrorContains(t, err, want)
			_, err = inventory.RunbookRules.Step(node.Env{}, inventory.Around{}, nil, inventory.Create[inventory.Runbook]{New: &inventory.Runbook{Steps: steps}})
			require.ErrorContains(t, err, want)
		}
	})
}

func TestInspectionOfAFullRecordEnds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) {
			c.Inspector = relabeler{600 << 10}
			c.Drivers["fake"] = &bmc.Driver{Skills: &fake.Skills, Steps: inspecting{}, Power: &machine{power: node.PowerOff}}
		})
		id := w.create(func(n *node.Node) { n.Driver, n.Interfaces = "fake-hardware", map[string]string{"inspect": "fake"} })
		w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
		w.fill(id)
		w.provision(id, node.SetProvision{Verb: "inspect"}, node.InspectFailed)
	})
}
