// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// fastReplay is a replay whose machine has an agent that can wait between flows.
type fastReplay struct {
	*replay
	ramdisk node.AgentBoot // what the driver would boot
	gone    bool           // the waiting agent does not answer
	beat    node.Heartbeat
	started int    // requests
	boots   int    // of an agent
	before  func() // runs ahead of each move
}

func newFastReplay(t *testing.T, boot string) *fastReplay {
	r := &fastReplay{
		replay: newReplay(t, nil, ""), ramdisk: node.AgentBoot{Digest: "first", Certain: true}, before: func() {},
		beat: node.Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t", Certificate: "PEM"},
	}
	r.n = r.fresh("ipmi")
	maps.Copy(r.n.Interfaces, map[string]string{"power": "ipmitool", "deploy": "direct", "boot": boot, "inspect": "agent", "rescue": "agent"})
	r.n.ProvisionState, r.n.DriverInfo = node.Manageable, map[string]any{"ipmi_address": "192.0.2.1"}
	r.env.Policy.FastTrack, r.env.Policy.FastTrackTimeout = true, 5*time.Minute
	return r
}

// waitingAgent returns an available node whose agent waits.
func waitingAgent(t *testing.T) *fastReplay {
	r := newFastReplay(t, "ipxe")
	r.run("provide")
	require.NotNil(t, r.n.Standby)
	r.boots, r.actions = 0, nil
	return r
}

// start sends a request as an operation with its own ID.
func (r *fastReplay) start(m node.Msg) {
	r.t.Helper()
	env := r.env
	r.started++
	env.ID = strconv.Itoa(r.started)
	d, err := Step(env, r.n, m)
	require.NoError(r.t, err)
	r.n, r.effects = d.Node, append(r.effects, d.Effects...)
}

func (r *fastReplay) run(verbs ...string) {
	r.t.Helper()
	for _, verb := range verbs {
		r.start(node.SetProvision{Verb: verb, RescuePassword: "x"})
		r.end()
	}
}

func (r *fastReplay) end() {
	r.t.Helper()
	for turn := 0; r.operation() != nil; turn++ {
		require.Less(r.t, turn, 300, "the flow does not end after %q", r.actions)
		r.before()
		r.step()
	}
}

func (r *fastReplay) step() {
	if len(r.effects) == 0 {
		if r.n.Inspects() && !r.n.Paused.Inventoried {
			r.send(node.ContinueInspection{})
			return
		}
		r.send(node.Lookup{Token: "t"})
		r.send(r.beat)
		return
	}
	e := r.effects[0]
	m := e.Done()
	switch e.Step.Step {
	case node.StepFindAgent:
		m.Learned = &node.Learned{Agent: &node.FoundAgent{Boot: r.ramdisk, Answers: r.n.Standby != nil && !r.gone, Why: "it is gone"}}
	case node.StepPlan:
		m.Learned = &node.Learned{Steps: []node.StepSpec{
			{Interface: "deploy", Step: "write_image"}, {Interface: "deploy", Step: "erase_devices", Priority: 50}, {Interface: "bios", Step: "flash"},
		}}
	default:
		if e.Want == node.PowerOn && r.n.Intent.Pending(node.PartAgent) {
			r.boots++
		}
		r.answer()
		return
	}
	r.effects = r.effects[1:]
	r.send(m)
}

func (r *fastReplay) patch(field string, change func(*node.Node)) {
	want := r.n.Clone()
	want.Interfaces = maps.Clone(want.Interfaces)
	change(want)
	r.start(node.UpdateNode{Want: want, Changed: []string{field}, Base: r.n.Outer})
}

func (r *fastReplay) power(target node.PowerState) {
	r.start(node.SetPower{Target: target})
	r.end()
}

func (r *fastReplay) clean(steps ...node.StepSpec) {
	r.start(node.SetProvision{Verb: "clean", CleanSteps: steps})
	r.end()
}

// rewrite stores the node as 0.2.0 has, which knew none of the fields of fast track.
func (r *fastReplay) rewrite() {
	r.n = r.n.Clone()
	if r.n.Standby = nil; r.operation() != nil {
		r.operation().Boot, r.operation().Plan = nil, node.Plan{}
	}
}

func TestInspectionCleaningAndDeploymentShareOneBoot(t *testing.T) {
	for _, boot := range []string{"ipxe", "redfish-virtual-media"} {
		r := newFastReplay(t, boot)
		r.run("inspect")
		require.Equal(t, boot != "ipxe", strings.Contains(outline(r.actions), "power on; eject the CD"), "the CD has the token: %q", r.actions)
		r.clean(node.StepSpec{Interface: "deploy", Step: "erase_devices"})
		r.run("provide", "active")
		require.Equal(t, 1, r.boots, "%q", r.actions)
		require.Equal(t, node.Active, r.n.ProvisionState)
		require.Nil(t, r.n.Standby)
		require.NotContains(t, r.n.DriverInternalInfo, node.AgentTokenKey)

		r.run("deleted")
		require.Equal(t, 2, r.boots, "a tear down boots afresh")
	}
}

func TestOneBootOutlastsATakeoverAtEveryRecord(t *testing.T) {
	for _, boot := range []string{"ipxe", "redfish-virtual-media"} {
		r := newFastReplay(t, boot)
		r.before = func() {
			text, err := json.Marshal(r.n)
			require.NoError(t, err)
			r.n = new(node.Node)
			require.NoError(t, json.Unmarshal(text, r.n))
			r.takeOver()
		}
		r.run("inspect", "provide", "active")
		require.Equal(t, 1, r.boots, "%q", r.actions)
		require.Equal(t, node.Active, r.n.ProvisionState)
	}
}

func TestARecordWithoutFastTrackCostsOnlyABoot(t *testing.T) {
	for at, reached := 0, true; reached; at++ {
		r, moves := newFastReplay(t, "ipxe"), 0
		r.before = func() {
			if moves++; moves == at+1 {
				r.rewrite()
				r.takeOver()
			}
		}
		r.run("inspect", "provide", "active")
		require.Equal(t, node.Active, r.n.ProvisionState, "after %d moves: %s", at, r.n.LastError)
		require.LessOrEqual(t, r.boots, 2)
		reached = moves > at
	}
}

func TestAWaitingAgentIsNotUsedAfter(t *testing.T) {
	for name, change := range map[string]func(*fastReplay){
		"it has gone":      func(r *fastReplay) { r.gone = true },
		"a new ramdisk":    func(r *fastReplay) { r.ramdisk.Digest = "second" },
		"a lost ramdisk":   func(r *fastReplay) { r.ramdisk.Digest = "" },
		"a silence":        func(r *fastReplay) { r.env.Now = r.env.Now.Add(6 * time.Minute) },
		"a month":          func(r *fastReplay) { r.env.Now = r.env.Now.Add(standbyLife + time.Hour); r.env.Facts.Heard = r.env.Now },
		"a reboot":         func(r *fastReplay) { r.power(node.Rebooting) },
		"a power cycle":    func(r *fastReplay) { r.power(node.PowerOff); r.power(node.PowerOn) },
		"a new boot order": func(r *fastReplay) { r.start(node.SetBootDevice{Device: "disk"}); r.end() },
		"a new owner":      func(r *fastReplay) { r.patch("owner", func(n *node.Node) { n.PlacedOwner = "p" }) },
		"a new lessee":     func(r *fastReplay) { r.patch("lessee", func(n *node.Node) { n.Lessee = "p" }) },
		"a new BMC": func(r *fastReplay) {
			r.patch("driver_info", func(n *node.Node) { n.DriverInfo = node.With(n.DriverInfo, "ipmi_address", "192.0.2.2") })
		},
		"the node's no": func(r *fastReplay) {
			r.patch("driver_info", func(n *node.Node) { n.DriverInfo = node.With(n.DriverInfo, "fast_track", "False") })
		},
		"the setting's no":  func(r *fastReplay) { r.env.Policy.FastTrack = false },
		"a network driver":  func(r *fastReplay) { r.declare("") },
		"a record of 0.2.0": (*fastReplay).rewrite,
		"a restore": func(r *fastReplay) {
			d, err := FromBackup(r.env, r.n)
			require.NoError(r.t, err)
			r.n, d.Node.Unread = d.Node, false
		},
		"a step before the boot": func(r *fastReplay) {
			r.env.Facts.Templates = []node.StepSpec{{Interface: "deploy", Step: "wait", Priority: 200, Args: map[string]any{"seconds": 1.0}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := waitingAgent(t)
			change(r)
			r.run("active")
			require.Equal(t, node.Active, r.n.ProvisionState, r.n.LastError)
			require.Equal(t, 1, r.boots, "%q", r.actions)
		})
	}
}

func TestAWaitingAgentIsUsedAfter(t *testing.T) {
	for name, change := range map[string]func(*fastReplay){
		"days of heartbeats": func(r *fastReplay) {
			r.env.Now = r.env.Now.Add(72 * time.Hour)
			d, err := Step(r.env, r.n, r.beat)
			require.NoError(r.t, err)
			require.Nil(r.t, d.Node, "a heartbeat of a waiting agent is not written")
			r.env.Facts.Heard = r.env.Now
		},
		"a new name": func(r *fastReplay) { r.patch("name", func(n *node.Node) { n.Name = "other" }) },
		"a power on that finds it on": func(r *fastReplay) {
			r.start(node.SetPower{Target: node.PowerOn})
			m := r.effects[0].Done()
			m.State, m.Already, r.effects = node.PowerOn, true, nil
			r.send(m)
		},
		"a provide without cleaning": func(r *fastReplay) { r.env.Policy.AutomatedClean = false; r.run("manage", "provide") },
		"the node's yes": func(r *fastReplay) {
			r.patch("driver_info", func(n *node.Node) { n.DriverInfo = node.With(n.DriverInfo, "fast_track", true) })
			r.env.Policy.FastTrack = false
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := waitingAgent(t)
			change(r)
			r.run("active")
			require.Equal(t, node.Active, r.n.ProvisionState, r.n.LastError)
			require.Zero(t, r.boots, "%q", r.actions)
		})
	}
}

func TestNoAgentWaitsAfter(t *testing.T) {
	for name, flow := range map[string]func(*fastReplay){
		"an adoption": func(r *fastReplay) { r.run("adopt") },
		"a rescue":    func(r *fastReplay) { r.run("adopt", "rescue") },
		"a service": func(r *fastReplay) {
			r.run("adopt")
			r.start(node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{{Interface: "deploy", Step: "erase_devices"}}})
			r.end()
		},
		"a failure":   func(r *fastReplay) { r.fails = "erase_devices"; r.run("provide", "manage") },
		"a BIOS step": func(r *fastReplay) { r.clean(node.StepSpec{Interface: "bios", Step: "flash"}) },
		"a reboot into a system that poses as an agent": func(r *fastReplay) {
			r.clean(node.StepSpec{Interface: "power", Step: "reboot"}, node.StepSpec{Interface: "deploy", Step: "wait"})
		},
		"an operator's reboot during a hold": func(r *fastReplay) {
			r.start(node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "deploy", Step: "hold"}, {Interface: "deploy", Step: "wait"}}})
			for r.n.ProvisionState != node.CleanHold {
				r.step()
			}
			for r.start(node.SetPower{Target: node.Rebooting}); r.n.Intent != nil; {
				r.answer()
			}
			r.send(node.SetProvision{Verb: "unhold"})
			r.end()
		},
		"a boot without a certificate":         func(r *fastReplay) { r.beat.Certificate = ""; r.run("inspect") },
		"a boot that may be a stranger's":      func(r *fastReplay) { r.ramdisk.Certain = false; r.run("inspect") },
		"a boot of a ramdisk of unknown state": func(r *fastReplay) { r.ramdisk.Digest = ""; r.run("inspect") },
	} {
		t.Run(name, func(t *testing.T) {
			r := waitingAgent(t)
			r.run("manage")
			flow(r)
			require.Nil(t, r.n.Standby)
			require.True(t, r.n.DriverInternalInfo[node.AgentTokenKey] == nil || r.n.ProvisionState == node.Rescue, "%q", r.actions)
		})
	}
}

func TestTheHistoryReportsWhyAnAgentIsNotKept(t *testing.T) {
	lostReport := func(r *fastReplay) { r.ramdisk.Certain = false }
	for name, c := range map[string]struct {
		flow func(*fastReplay)
		why  string // "" = the agent is kept
	}{
		"an inspection without the report of the script": {func(r *fastReplay) { lostReport(r); r.run("inspect") }, "boot script"},
		"a cleaning without it":                          {func(r *fastReplay) { lostReport(r); r.run("provide") }, "boot script"},
		"no certificate":                                 {func(r *fastReplay) { r.beat.Certificate = ""; r.run("inspect") }, "TLS certificate"},
		"a BIOS step":                                    {func(r *fastReplay) { r.clean(node.StepSpec{Interface: "bios", Step: "flash"}) }, "BIOS"},
		"the report has come": {flow: func(r *fastReplay) {
			lostReport(r)
			r.before = func() {
				if r.n.AwaitsRecognition() {
					r.send(node.BootProgress{Stage: node.BootScript})
				}
			}
			r.run("inspect")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newFastReplay(t, "ipxe")
			c.flow(r)
			lines := slices.DeleteFunc(r.history, func(text string) bool { return !strings.HasPrefix(text, "Fast track") })
			if c.why == "" {
				require.NotNil(t, r.n.Standby)
				require.Empty(t, lines)
				return
			}
			require.Nil(t, r.n.Standby)
			require.Len(t, lines, 1)
			require.Contains(t, lines[0], c.why)
		})
	}
}

func TestAnInspectionEndsWithoutAHeartbeat(t *testing.T) {
	r := newFastReplay(t, "ipxe")
	for r.start(node.SetProvision{Verb: "inspect"}); r.n.Paused == nil || !r.n.Paused.Inventoried; {
		r.step()
	}
	require.Empty(t, r.effects)
	r.env.Now = r.env.Now.Add(firstHeartbeatWait + time.Second)
	r.send(node.Activated{})
	r.end()
	require.Equal(t, node.Manageable, r.n.ProvisionState, r.n.LastError)
	require.Equal(t, node.PowerOff, r.n.PowerState)
}

func TestNobodyGetsATokenWhileAnAgentWaits(t *testing.T) {
	r := waitingAgent(t)
	_, err := Step(r.env, r.n, node.Lookup{Token: "other"})
	require.Equal(t, node.NotFound, kindOf(err))
	forged := r.beat
	forged.Callback = "https://192.0.2.66:9999"
	_, err = Step(r.env, r.n, forged)
	require.Equal(t, node.Invalid, kindOf(err))
}

func TestThePowerSyncLeavesAWaitingAgentsMachineOff(t *testing.T) {
	r := waitingAgent(t)
	r.env.Policy.ForcePower, r.env.Facts.PowerSync = true, true
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	require.Empty(t, r.effects)
	require.Equal(t, node.PowerOff, r.n.PowerState)
	require.Nil(t, r.n.Standby)
}

func TestAReadyMadeCDStaysWhileItsAgentRuns(t *testing.T) {
	r := newFastReplay(t, "redfish-virtual-media")
	r.ramdisk.ReadyCD = true
	r.run("inspect", "provide")
	require.NotContains(t, outline(r.actions), node.StepEject)
	r.run("active")
	require.Contains(t, outline(r.actions), node.StepEject)
	require.Equal(t, 1, r.boots)
}

func TestABIOSStepLeavesTheCDOfAKeptAgentAsItIs(t *testing.T) {
	r := waitingAgent(t)
	r.run("manage")
	r.before = func() {
		if r.n.DriverInternalInfo[node.AgentTokenKey] != nil {
			require.NotNil(t, r.n.KeptBoot(), "%q", r.actions)
		}
	}
	r.clean(node.StepSpec{Interface: "bios", Step: "flash"}, node.StepSpec{Interface: "deploy", Step: "erase_devices"})
	require.Equal(t, node.PowerOff, r.n.PowerState)
}
