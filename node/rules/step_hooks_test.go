// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/flowplan"
)

var hookPoints = []string{node.PrepareBoot, node.BeforeRamdisk, node.BeforeInstance, node.LoadRamdisk, node.AfterRamdisk, node.RamdiskStays, node.TearDown, node.AfterFailure}

// declare gives the node a network driver with a part at each hook point, named after the point and the version.
func (r *replay) declare(version string) *replay {
	k := &node.Skills{Kinds: []string{"network"}}
	for _, at := range hookPoints {
		k.Parts = append(k.Parts, node.HookPart{At: at, Interface: "network", Step: at + version})
	}
	r.env.Facts.Drivers["hooks"] = k
	r.n = r.n.Clone()
	r.n.Interfaces = maps.Clone(r.n.Interfaces)
	r.n.Interfaces["network"] = "hooks"
	return r
}

// hookedReplay begins a flow of a node with such a driver.
func hookedReplay(t *testing.T, from node.State, deploy, boot, fails string, m node.SetProvision) *replay {
	r := newReplay(t, nil, fails)
	r.n = r.fresh("ipmi")
	maps.Copy(r.n.Interfaces, map[string]string{"deploy": deploy, "boot": boot, "inspect": "agent", "rescue": "agent"})
	if r.n.ProvisionState = from; from == node.Active || from == node.Rescue {
		r.n.PowerState = node.PowerOn
	}
	r.env.Facts.CachesImage = false
	if r.declare(""); m.Verb != "" {
		r.send(m)
	}
	return r
}

// outline reduces actions to those that switch the machine, choose its boot device, or belong to a network or boot driver.
func outline(actions []string) string {
	var out []string
	for _, a := range actions {
		phase, effect, _ := strings.Cut(a, ": ")
		_, name, _ := strings.Cut(phase, ", ")
		name, _, _ = strings.Cut(name, " (")
		switch {
		case effect == "":
			out = append(out, phase)
		case name != "" && !strings.HasPrefix(effect, string(node.FollowStep)) && name != "boot loader" && name != "tell the agent":
			out = append(out, name)
		}
	}
	return strings.Join(out, "; ")
}

const (
	intoRamdisk = "@prepare boot; power off; @before ramdisk; @load ramdisk; boot from the network; power on; "
	ontoDisk    = "power off; @after ramdisk; @before instance; boot from the disk; power on; "
)

var hookedFlows = []struct {
	from                node.State
	deploy, boot, fails string
	request             node.SetProvision
	want                string
}{
	{node.Available, "direct", "ipxe", "", node.SetProvision{Verb: "active"}, intoRamdisk + intoRamdisk + // the RAID step asks for a reboot
		"boot from the disk; power off; @after ramdisk; @before instance; power on; ends active, power on"},
	{
		node.Available, "ramdisk", "redfish-virtual-media", "",
		node.SetProvision{Verb: "active"},
		"prepare the ISO image; @prepare boot; power off; @before instance; make the agent's token; insert the CD; @load ramdisk; boot from the CD; power on; ends active, power on",
	},
	{node.Manageable, "direct", "ipxe", "", node.SetProvision{Verb: "inspect"}, intoRamdisk + "power off; @after ramdisk; ends manageable, power off"},
	{node.Manageable, "direct", "ipxe", "erase_devices", node.SetProvision{Verb: "provide"}, intoRamdisk + intoRamdisk + "@after failure; ends clean failed, power on"},
	{
		node.Manageable, "direct", "ipxe", "",
		node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "power", Step: "reboot"}, {Interface: "deploy", Step: "erase_devices"}}},
		intoRamdisk + intoRamdisk + "power off; @after ramdisk; ends manageable, power off",
	},
	{node.Active, "direct", "ipxe", "", node.SetProvision{Verb: "rescue", RescuePassword: "x"}, intoRamdisk + "@ramdisk stays; ends rescue, power on"},
	{
		node.Active, "direct", "redfish-virtual-media", "rescue",
		node.SetProvision{Verb: "rescue", RescuePassword: "x"},
		"prepare the ISO image; @prepare boot; power off; @before ramdisk; make the agent's token; insert the CD; @load ramdisk; boot from the CD; power on; " +
			"power off; @after failure; ends rescue failed, power off",
	},
	{node.Rescue, "direct", "ipxe", "", node.SetProvision{Verb: "unrescue"}, ontoDisk + "ends active, power on"},
	{
		node.Active, "direct", "ipxe", "",
		node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{{Interface: "deploy", Step: "erase_devices"}}},
		intoRamdisk + ontoDisk + "ends active, power on",
	},
	{node.Active, "direct", "ipxe", "", node.SetProvision{Verb: "deleted"}, "power off; @after ramdisk; tear_down; @tear down; " + intoRamdisk + intoRamdisk +
		"power off; @after ramdisk; ends available, power off"},
	{node.Active, "fake", "ipxe", "", node.SetProvision{Verb: "deleted"}, "tear_down; @tear down; ends available, power on"},

	// Nothing boots after a part that has failed, and an instance that no part has touched keeps running.
	{node.Rescue, "direct", "ipxe", node.BeforeInstance, node.SetProvision{Verb: "unrescue"}, "power off; @after ramdisk; @before instance; @after failure; ends unrescue failed, power off"},
	{node.Active, "direct", "ipxe", node.PrepareBoot, node.SetProvision{Verb: "rescue", RescuePassword: "x"}, "@prepare boot; @after failure; ends rescue failed, power on"},
	{node.Active, "direct", "ipxe", node.TearDown, node.SetProvision{Verb: "deleted"}, "power off; @after ramdisk; tear_down; @tear down; ends error, power off"},
}

// eachHookedRecord calls visit with every record of those flows as it is read from the log, and the actions that followed it.
func eachHookedRecord(t *testing.T, visit func(r *replay, then []string)) {
	for _, f := range hookedFlows {
		r := hookedReplay(t, f.from, f.deploy, f.boot, f.fails, f.request)
		var records []*node.Node
		var done []int
		all := r.finish(func() {
			text, err := json.Marshal(r.n)
			require.NoError(t, err)
			var n node.Node
			require.NoError(t, json.Unmarshal(text, &n))
			records, done = append(records, &n), append(done, len(r.actions))
		})
		for k, n := range records {
			visit(newReplay(t, n, f.fails), all[done[k]:])
		}
	}
}

func (r *replay) resume() []string {
	r.takeOver()
	return r.finish(func() {})
}

func isDeclared(action string) bool { return strings.Contains(action, " network.@") }

func TestDeclaredPartsRunAtTheirHookPoints(t *testing.T) {
	for _, f := range hookedFlows {
		r := hookedReplay(t, f.from, f.deploy, f.boot, f.fails, f.request)
		require.Equal(t, f.want, outline(r.finish(func() {})), "%s by %s", f.request.Verb, f.deploy)
	}
}

func TestAnInspectionThatLeavesTheMachineOnHasAHookPoint(t *testing.T) {
	r := hookedReplay(t, node.Manageable, "direct", "ipxe", "", node.SetProvision{})
	r.env.Policy.InspectPowerOff = false
	r.send(node.SetProvision{Verb: "inspect"})
	require.Equal(t, intoRamdisk+"@ramdisk stays; ends manageable, power on", outline(r.finish(func() {})))
}

func TestTakeoverBetweenAnyTwoParts(t *testing.T) {
	eachHookedRecord(t, func(r *replay, then []string) { require.Equal(t, then, r.declare("").resume()) })
}

// The running step keeps the parts that it was planned with. Later steps get those of the new owner.
func TestTakeoverByABinaryThatDeclaresOtherParts(t *testing.T) {
	kept := 0
	eachHookedRecord(t, func(r *replay, then []string) {
		planned := slices.Clone(r.operation().Plan.Parts)
		r.declare(" v2")
		if r.fails != "" && r.fails[0] == '@' && !slices.Contains(planned, "network."+r.fails) {
			r.fails += " v2"
		}
		got := r.resume()
		require.Len(t, got, len(then))
		for k, action := range got {
			require.Equal(t, then[k], strings.ReplaceAll(action, " v2", ""))
			if isDeclared(action) {
				_, id, _ := strings.Cut(then[k], " false ")
				at := slices.Index(planned, id)
				require.Equal(t, at < 0, strings.Contains(action, " v2"), "%s with the plan %q", action, planned)
				if at >= 0 {
					planned = slices.Delete(planned, at, at+1)
					kept++
				}
			}
		}
	})
	require.NotZero(t, kept)
}

// A longer or an empty list does not move the running step to another action.
func TestTakeoverByABinaryWithMoreOrNoParts(t *testing.T) {
	eachHookedRecord(t, func(r *replay, then []string) {
		record := r.n
		k := r.declare("").env.Facts.Drivers["hooks"]
		for _, p := range slices.Clone(k.Parts) {
			k.Parts = slices.Insert(k.Parts, 0, node.HookPart{At: p.At, Interface: "network", Step: "@one more"})
		}
		got := r.resume()
		if record.Intent != nil {
			require.Equal(t, then[0], got[0])
			require.Equal(t, then[0], newReplay(t, record, r.fails).resume()[0])
		}
		require.Equal(t, then, slices.DeleteFunc(got, func(a string) bool { return strings.Contains(a, "@one more") }))
	})
}

// Without its plan, or with that of another position, a step skips nothing and repeats only declared parts.
func TestAMissingOrStalePlanIsMadeAgain(t *testing.T) {
	eachHookedRecord(t, func(r *replay, then []string) {
		i := r.operation()
		for _, plan := range []node.Plan{{}, {Step: "another step", Part: i.Part, Parts: []string{node.PartOn}}, {Step: i.Plan.Step, Part: i.Part + 1, Parts: []string{node.PartOn}}} {
			again := newReplay(t, r.n, r.fails).declare("")
			again.operation().Plan = plan
			got := again.resume()
			require.GreaterOrEqual(t, len(got), len(then))
			repeated := got[:len(got)-len(then)]
			require.Equal(t, then, got[len(repeated):])
			for _, action := range repeated {
				require.True(t, isDeclared(action) || strings.HasSuffix(action, "deploy.tear_down"), "%s is repeated", action)
			}
		}
	})
}

// In a record without a plan, the count leads to the first of our own parts that has not run.
func TestPartCountsNoDeclaredPart(t *testing.T) {
	eachHookedRecord(t, func(r *replay, _ []string) {
		declared := func(id string) bool { return strings.HasPrefix(id, "network.") }
		if i := r.operation(); len(i.Steps) > 0 && i.Steps[0].Step != node.StepTearDown {
			own := slices.DeleteFunc(slices.Clone(i.Plan.Parts), declared)
			i.Plan = node.Plan{}
			require.Equal(t, strings.Join(own, ";"), strings.Join(i.Remaining(), ";"))
		}
	})
}

func TestPartsRunInTheOrderOfTheirInterfaces(t *testing.T) {
	r := hookedReplay(t, node.Active, "fake", "all", "", node.SetProvision{})
	r.n.Interfaces["network"], r.n.Interfaces["storage"] = "all", "all"
	r.env.Facts.Drivers["all"] = &node.Skills{Kinds: node.HookKinds, Parts: []node.HookPart{
		{At: node.TearDown, Interface: "boot", Step: "d"}, {At: node.TearDown, Interface: "storage", Step: "c"}, {At: node.TearDown, Interface: "network", Step: "a"}, {At: node.TearDown, Interface: "network", Step: "b"},
	}}
	r.n.InstanceUUID = "server"
	r.send(node.SetProvision{Verb: "deleted"})
	got := r.finish(func() { require.Equal(t, r.n.ProvisionState == node.Deleting, r.n.InstanceUUID == "server") })
	require.Equal(t, "tear_down; a; b; c; d; ends available, power on", outline(got))
}

func TestADeclaredPartThatIsLeftRunningFails(t *testing.T) {
	for verb, want := range map[string]node.State{"deleted": node.ErrorState, "rebuild": node.DeployFailed} {
		r := hookedReplay(t, node.Active, "direct", "ipxe", "", node.SetProvision{Verb: verb})
		for r.effects[0].Step.Interface != "network" {
			r.move()
		}
		m := r.effects[0].Done()
		m.Task = "later"
		r.send(m)
		require.Equal(t, want, r.n.ProvisionState)
		require.Contains(t, r.n.LastError, "left it running")
	}
}

func TestAPartOfANewerVersionGoesToADriver(t *testing.T) {
	r := hookedReplay(t, node.Available, "direct", "ipxe", "", node.SetProvision{Verb: "active"})
	r.n.Intent.Plan.Parts = []string{"storage.attach the volumes", node.PartOn}
	r.takeOver()
	require.Equal(t, node.StepSpec{Interface: "storage", Step: "attach the volumes"}, r.effects[0].Step)
	require.True(t, r.effects[0].Again)
	require.Positive(t, r.effects[0].Hold) // S11
}

func TestAFlowWithDeclaredPartsWaitsForAllConductors(t *testing.T) {
	older := errors.New("c2 is older")
	r := hookedReplay(t, node.Manageable, "direct", "ipxe", "", node.SetProvision{})
	env := r.env
	env.Facts.PartsDiffer = older
	_, err := Step(env, r.n, node.SetProvision{Verb: "provide"})
	require.ErrorIs(t, err, older)

	plain := r.n.Clone()
	plain.Interfaces = maps.Clone(plain.Interfaces)
	plain.Interfaces["network"] = "noop"
	_, err = Step(env, plain, node.SetProvision{Verb: "provide"})
	require.NoError(t, err, "a node without declared parts")

	for r.send(node.SetProvision{Verb: "provide"}); r.n.Paused == nil; {
		r.move()
	}
	_, err = Step(env, r.n, node.SetProvision{Verb: "abort"})
	require.NoError(t, err, "the abort of a flow that has begun")
}

func TestPlansAreBounded(t *testing.T) {
	r := hookedReplay(t, node.Manageable, "direct", "ipxe", "", node.SetProvision{}).declare(strings.Repeat("x", flowplan.MaxHookBytes/len(hookPoints)))
	_, err := Step(r.env, r.n, node.SetProvision{Verb: "provide"})
	require.ErrorContains(t, err, "wanted at most 1024")

	r = hookedReplay(t, node.Manageable, "fake", "ipxe", "", node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "raid", Step: strings.Repeat("ä", 5000)}}})
	require.True(t, r.n.Intent.HasPlan())
	require.Equal(t, strings.Repeat("ä", 40), r.n.Intent.Plan.Step)
}

func TestPartsDigest(t *testing.T) {
	digest := func(parts ...node.HookPart) string {
		return node.Drivers{"plain": {}, "net": {Parts: parts}}.PartsDigest()
	}
	a, b := node.HookPart{At: node.TearDown, Interface: "network", Step: "a"}, node.HookPart{At: node.AfterFailure, Interface: "network", Step: "a"}
	require.Empty(t, digest())
	require.Len(t, digest(a), 8)
	require.Len(t, map[string]bool{digest(a): true, digest(b): true, digest(a, b): true, digest(b, a): true}, 4)
}

func TestDeployStepsCannotLeaveAnInstanceInItsAgentsNetwork(t *testing.T) {
	for _, c := range []struct {
		priorities map[string]int
		refused    bool
	}{
		{map[string]int{"boot_instance": 0}, false},
		{map[string]int{"tear_down_agent": 0, "switch_to_tenant_network": 0}, true},
		{map[string]int{"switch_to_tenant_network": 110}, true},
		{map[string]int{"boot_instance": 35}, true},
		{map[string]int{"prepare_instance_boot": 25}, true},
	} {
		for _, isolates := range []bool{false, true} {
			r := hookedReplay(t, node.Available, "direct", "ipxe", "", node.SetProvision{})
			r.env.Facts.Drivers["hooks"].Isolates = isolates
			m := node.SetProvision{Verb: "active"}
			for name, priority := range c.priorities {
				m.DeploySteps = append(m.DeploySteps, node.StepSpec{Interface: "deploy", Step: name, Priority: priority})
			}
			if _, err := Step(r.env, r.n, m); c.refused && isolates {
				require.ErrorContains(t, err, "then switch_to_tenant_network", c.priorities)
			} else {
				require.NoError(t, err, c.priorities)
			}
		}
	}
}
