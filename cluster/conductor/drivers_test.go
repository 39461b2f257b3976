// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/cluster/clustertest"
	"ferrite/internal/config"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// outlet is a power-only driver for one socket of a power strip.
type outlet struct {
	on, running atomic.Bool
	switched    atomic.Int32
}

func (o *outlet) describe() bmc.Descriptor {
	keys := map[string]string{"pdu_address": "Host of the power strip. Required."}
	return bmc.Descriptor{
		Types: []node.HardwareType{bmc.HardwareType("pdu", map[string][]string{"power": {"pdu-outlet"}})},
		Interfaces: []bmc.Interface{{
			Name:   "pdu-outlet",
			Skills: &node.Skills{Kinds: []string{"power"}, Reach: node.Reach{Address: "pdu_address", DefaultPort: "161", Login: []string{"pdu_address"}, Keys: keys}},
			New: func() *bmc.Driver {
				return &bmc.Driver{
					Caps:  bmc.Capabilities{PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff}, PowerSync: true},
					Power: o, Poller: o, Validate: o.validate, Properties: keys,
				}
			},
		}},
		Start: func(h bmc.Host) error {
			o.running.Store(true)
			h.OnStop("pdu", func(context.Context) error { o.running.Store(false); return nil })
			return nil
		},
		Metrics: func() []bmc.Metric {
			return []bmc.Metric{{Name: "conductor_pdu_commands_total", Help: "Commands.", Value: float64(o.switched.Load())}}
		},
	}
}

func (*outlet) validate(n *node.Node) error {
	if n.DriverInfo["pdu_address"] == nil {
		return &node.Error{Kind: node.Invalid, Text: "pdu_address is missing"}
	}
	return nil
}

func (o *outlet) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	if err := cmp.Or(o.validate(n), ctx.Err()); err != nil {
		return node.PowerUnknown, err
	}
	if o.on.Load() {
		return node.PowerOn, nil
	}
	return node.PowerOff, nil
}

func (o *outlet) SetPower(ctx context.Context, n *node.Node, a bmc.Action, p bmc.Permit) error {
	if err := cmp.Or(o.validate(n), ctx.Err(), bmc.CheckPermit(ctx, p)); err != nil {
		return err
	}
	if a != bmc.On && a != bmc.Off {
		return &node.Error{Kind: node.Unsupported, Text: "an outlet can only be switched on and off"}
	}
	o.on.Store(a == bmc.On)
	o.switched.Add(1)
	return nil
}

// outletHandle is one node's registration with the power sweep.
type outletHandle struct {
	read  func() (node.PowerState, error)
	close func()
}

func (o *outlet) Prepare(n *node.Node) (bmc.Handle, error) {
	if err := o.validate(n); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	return outletHandle{func() (node.PowerState, error) { return o.PowerState(ctx, n) }, cancel}, nil
}

// Poll answers at once. A driver that talks to a network answers from a goroutine of its own, because Poll must not block.
func (h outletHandle) Poll(s bmc.Sink) { s.PowerPolled(h.read()) }
func (h outletHandle) Close()          { h.close() }

func TestAPowerOnlyDriverPassesTheSuite(t *testing.T) {
	bmctest.Run(t, func(*testing.T) bmctest.Harness {
		o := new(outlet)
		in := o.describe().Interfaces[0]
		d := in.New()
		d.Skills = in.Skills
		return bmctest.Harness{
			Driver: d, Node: &node.Node{DriverInfo: map[string]any{"pdu_address": "127.0.0.1"}}, Bad: &node.Node{},
			On: o.on.Load, SetOn: o.on.Store, Mutations: func() int { return int(o.switched.Load()) },
		}
	})
}

// with adds the driver to a configuration, as its line in the list and its name in enabled_hardware_types would.
func (o *outlet) with(cfg Config) Config {
	cfg.Extra = []bmc.Descriptor{o.describe()}
	cfg.Policy = config.Defaults(cfg.Descriptors().Policy())
	cfg.Policy.HardwareTypes = append(cfg.Policy.HardwareTypes, "pdu")
	return cfg
}

func TestAPowerOnlyDriverNeedsOnlyItsDescriptor(t *testing.T) {
	var o outlet
	cfg := o.with(settings(t))
	cfg.SyncInterval, cfg.Policy.ForcePower = 50*time.Millisecond, true
	c := start(t, cfg)
	call := func(want int, method, path, body string) string {
		t.Helper()
		code, text := ask(t, c, method, path, body)
		require.Equal(t, want, code, "%s %s: %s", method, path, text)
		return text
	}
	idle := func(name, value string) {
		t.Helper()
		testwait.Until(t, name+" is "+value, func() bool {
			n := call(200, "GET", "/v1/nodes/m1", "")
			return field(n, name) == value && field(n, "reservation") != c.cfg.Name
		})
	}

	assert.Equal(t, "pdu-outlet", field(call(200, "GET", "/v1/drivers/pdu", ""), "default_power_interface"))
	assert.Contains(t, call(200, "GET", "/v1/drivers/pdu/properties", ""), "Host of the power strip")
	call(400, "POST", "/v1/nodes", `{"driver":"ipmi","power_interface":"pdu-outlet"}`)
	assert.Equal(t, "noop", field(call(201, "POST", "/v1/nodes", `{"name":"m1","driver":"pdu"}`), "management_interface"))
	assert.Contains(t, call(200, "GET", "/v1/nodes/m1/validate", ""), "pdu_address is missing")
	call(200, "PATCH", "/v1/nodes/m1", `[{"op":"add","path":"/driver_info/pdu_address","value":"127.0.0.1"}]`)
	assert.Contains(t, call(200, "GET", "/v1/nodes/m1/validate", ""), `"power":{"result":true`)

	call(202, "PUT", "/v1/nodes/m1/states/provision", `{"target":"manage"}`)
	idle("provision_state", "manageable")
	call(400, "PUT", "/v1/nodes/m1/states/power", `{"target":"soft power off"}`)
	call(202, "PUT", "/v1/nodes/m1/states/power", `{"target":"power on"}`)
	idle("power_state", "power on")
	require.True(t, o.on.Load())

	o.on.Store(false)
	testwait.Until(t, "the power sync switches the machine on again", func() bool { return o.switched.Load() == 2 && o.on.Load() })
	_, metrics := get(t, c.APIURL()+"/metrics")
	assert.Contains(t, metrics, "# TYPE conductor_pdu_commands_total counter\nconductor_pdu_commands_total 2\n")

	require.True(t, o.running.Load())
	stop(t, c)
	assert.False(t, o.running.Load())
}

func TestAConductorWithANewDriverJoinsOneWithout(t *testing.T) { // L4
	network := clustertest.NewNetwork()
	first := start(t, oneOf(t, network, "c1"))
	second := start(t, new(outlet).with(oneOf(t, network, "c2", first.membership.Addr())))
	agree(t, first, second)
	assert.Equal(t, "c2", first.placement.Owner(&node.Node{Driver: "pdu"}))
	assert.Empty(t, second.placement.Successor(&node.Node{Driver: "pdu"}))

	_, shown := ask(t, first, "GET", "/v1/drivers/pdu", "")
	assert.Equal(t, "pdu-outlet", field(shown, "default_power_interface"))
}
