// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/gate"
)

// G1: real drivers do to simulated machines only what their effects have declared to the gate.
func TestEffectsDoOnlyWhatTheyDeclare(t *testing.T) {
	slow.Test(t, "it runs a whole conductor")
	ledger, vendors := newActLedger(), simredfish.Vendors()
	t.Run("a driver program", ledger.tryProgram)
	onFakeClock(t, func(t *testing.T) {
		var trials []*actTrial
		for _, c := range actCases {
			for _, on := range c.on {
				machine := len(trials)*len(vendors) + max(0, slices.Index(vendors, on.vendor)) // the simulator takes the vendors in turn
				trials = append(trials, &actTrial{actCase: c, actBMC: on, machine: machine, node: fmt.Sprint("m", machine)})
			}
		}
		rig := newActRig(t, len(trials)*len(vendors), ledger)
		scenarios := map[string]func(flowRig){}
		for _, trial := range trials {
			trial.guardRig = rig
			scenarios[trial.String()] = func(flowRig) { trial.run() }
		}
		rig.together(scenarios)
		for _, trial := range trials {
			rig.redfish.BMC(trial.machine).Writing() // a simulated BMC ends its tasks only when it is looked at
			undergone, undeclared := ledger.judge(trial.machine, trial.node)
			for _, text := range slices.Compact(undeclared) {
				t.Errorf("%s: %s", trial, text)
			}
			if missed := trial.does &^ undergone; missed != 0 {
				t.Errorf("%s: the machine has not reported the act %q, so the case proves nothing", trial, missed)
			}
		}
		ledger.checkCoverage(t)
	})
}

func newActRig(t *testing.T, machines int, ledger *actLedger) *guardRig {
	r := &guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}
	r.url, r.sum = image(t)
	cfg := &r.cfg
	cfg.OnEffect = ledger.onEffect
	cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
	cfg.Direct.BIOSBootLoader, cfg.Policy.AutomatedClean = true, false
	cfg.Redfish.ConnectRate, cfg.Redfish.SubnetConnectRate = 0, 0
	for kind, names := range map[string][]string{"deploy": {"bootc"}, "boot": {"redfish-https"}} {
		cfg.Policy.Enabled[kind] = append(cfg.Policy.Enabled[kind], names...)
	}
	cfg.Policy.HardwareTypes = append(cfg.Policy.HardwareTypes, "idrac")
	r.c = start(t, *cfg)
	r.bmcs = simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry, c.Witness = machines, 4, ledger.onEvent })
	r.farm = runAgents(t, r.c, r.bmcs, nil)
	r.redfish = simtest.Redfish(t, r.bmcs, "")
	return r
}

// actCase is some requests to a manageable node whose machine is off.
type actCase struct {
	name string
	on   []actBMC
	does gate.Acts // the machine must report at least these
	play func(*actTrial)
}

// actBMC is a BMC that a case runs on.
type actBMC struct {
	vendor string // "" = it speaks IPMI
	fault  simredfish.Fault
}

// actTrial is a case on one machine.
type actTrial struct {
	*guardRig
	actCase
	actBMC
	machine int
	node    string
	port    string
}

func (a *actTrial) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s on %s %s %s", a.name, a.node, a.vendor, a.fault))
}

func (a *actTrial) run() {
	body := simulatedNode(a.bmcs, a.machine, a.node, `,"deploy_interface":"direct"`)
	if a.vendor != "" {
		require.NoError(a.t, a.redfish.BMC(a.machine).SetFault(a.fault))
		driver := "redfish"
		if a.vendor == "dell" {
			driver = "idrac"
		}
		info, _ := json.Marshal(a.redfish.DriverInfo(a.machine))
		body = fmt.Sprintf(`{"name":%q,"driver":%q,"driver_info":%s,"deploy_interface":"direct"}`, a.node, driver, info)
	}
	uuid := field(a.want(201, "POST", "nodes", body), "uuid")
	a.port = field(a.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, uuid, a.bmcs.MAC(a.machine))), "uuid")
	a.provision("manage", "")
	a.actCase.play(a)
}

// request sends a request, and waits until it has succeeded. A path's "@" stands for the node's own.
func (a *actTrial) request(method, path, body string) string {
	status, answer := a.send(method, strings.Replace(path, "@", "nodes/"+a.node, 1), body)
	require.Less(a.t, status, 300, "%s: %s %s: %s", a, method, path, answer)
	n := a.record(a.node)
	busy := func(n *node.Node) bool { return n.Intent != nil || n.Paused != nil }
	for end := time.Now().Add(time.Hour); busy(n) && time.Now().Before(end); n, _ = a.c.store.Node(n.UUID) {
		time.Sleep(time.Second)
	}
	assert.False(a.t, busy(n), "%s: %s %s %s has not ended", a, method, path, body)
	require.Empty(a.t, n.LastError, "%s: %s %s %s", a, method, path, body)
	return answer
}

func (a *actTrial) patch(path, value string) { a.set(a.node, path, value) }

func (a *actTrial) power(targets ...string) {
	for _, target := range targets {
		a.request("PUT", "@/states/power", fmt.Sprintf(`{"target":%q}`, target))
	}
}

// provision asks for a target; more is further members of the request, after a comma.
func (a *actTrial) provision(target, more string) {
	a.request("PUT", "@/states/provision", fmt.Sprintf(`{"target":%q%s}`, target, more))
}

// clean runs steps, in the form of stepsOf, with an agent.
func (a *actTrial) clean(steps ...string) { a.provision("clean", stepsOf("clean", steps...)) }

// cleanOnBMC runs them without one.
func (a *actTrial) cleanOnBMC(steps ...string) {
	a.provision("clean", `,"disable_ramdisk":true`+stepsOf("clean", steps...))
}

// deploy installs an instance; more is further members of instance_info, after a comma.
func (a *actTrial) deploy(more string) {
	a.provision("provide", "")
	a.patch("/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q%s}`, a.url, a.sum, more))
	a.provision("active", "")
}
