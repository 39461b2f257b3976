// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/conductor/drivers"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
	"ferrite/node/rules"
)

// TestAnswers records which protection stops which request. "make stories" writes the table again; each changed line is a decision.
func TestAnswers(t *testing.T) {
	datadriven.RunTest(t, "testdata/answers", func(t *testing.T, d *datadriven.TestData) string {
		name := strings.TrimSpace(d.Input)
		set, known := protections[name]
		if !known {
			t.Fatalf("%s: there is no protection %q", d.Pos, name)
		}
		var b strings.Builder
		for _, q := range questions {
			s := newScene(q)
			if !set(s) {
				continue
			}
			if answer := s.ask(q); answer != done {
				fmt.Fprintf(&b, "%-42s %s\n", q.name, answer)
			}
		}
		return cmp.Or(b.String(), "nothing is stopped\n")
	})
}

// Answers other than a refusal, which is its kind.
const (
	done     = "done"
	held     = "accepted, then held"
	failed   = "accepted, then failed"
	believed = "the record follows the machine"
)

// question is a request, and the node to which it is sent.
type question struct {
	name  string
	state node.State
	power node.PowerState
	msg   node.Msg
	byJob bool
}

func steps(name string, args map[string]any) []node.StepSpec {
	kind, step, _ := strings.Cut(name, ".")
	return []node.StepSpec{{Interface: kind, Step: step, Args: args}}
}

func update(component string) []node.StepSpec {
	return steps("firmware.update", map[string]any{"settings": []any{map[string]any{"component": component, "url": "http://images.example/a"}}})
}

func onChild(step string) node.Msg {
	return node.RunChildStep{Parent: "parent", Step: node.StepSpec{Interface: "power", Step: step}}
}

// commands do not depend on the provision state. Each is sent to a free machine, and to one in use.
var commands = []question{
	{name: "power on", power: node.PowerOff, msg: node.SetPower{Target: node.PowerOn}},
	{name: "power off", msg: node.SetPower{Target: node.PowerOff}},
	{name: "reboot", msg: node.SetPower{Target: node.Rebooting}},
	{name: "a job's power off", msg: node.SetPower{Target: node.PowerOff}, byJob: true},
	{name: "a parent's power off", msg: node.SetPower{Target: node.PowerOff, For: "parent"}},
	{name: "a parent's step power_on", power: node.PowerOff, msg: onChild("power_on")},
	{name: "a parent's step reboot", msg: onChild("reboot")},
	{name: "the sync's power on", msg: node.SyncSample{Rev: 1, State: node.PowerOff}},
	{name: "the sync's power off", power: node.PowerOff, msg: node.SyncSample{Rev: 1, State: node.PowerOn}},
	{name: "NMI", msg: node.InjectNMI{}},
	{name: "boot device", msg: node.SetBootDevice{Device: "pxe"}},
	{name: "boot mode", msg: node.SetBootMode{Mode: "uefi"}},
	{name: "secure boot", msg: node.SetSecureBoot{On: true}},
	{name: "attach media", msg: node.AttachMedia{Device: node.MediaCD, URL: "http://images.example/a.iso"}},
	{name: "identify", msg: node.Identify{}},
	{name: "bmc_reset", msg: node.CallVendor{Method: node.VerbResetBMC}},
	{name: "send_raw", msg: node.CallVendor{Method: node.VerbRaw}},
	{name: "eject_vmedia", msg: node.Passthru{Method: "eject_vmedia"}},
	{name: "get_all_subscriptions", msg: node.Passthru{Method: "get_all_subscriptions"}},
	{name: "an undeclared vendor method", msg: node.Passthru{Method: "power_cycle"}},
}

var questions = func() (all []question) {
	for _, state := range []node.State{node.Manageable, node.Active} {
		for _, q := range commands {
			q.name, q.state = fmt.Sprintf("%s: %s", state, q.name), state
			all = append(all, q)
		}
	}
	add := func(state node.State, name string, m node.Msg) {
		all = append(all, question{name: fmt.Sprintf("%s: %s", state, name), state: state, msg: m})
	}
	add(node.Manageable, "delete", node.DeleteNode{})
	add(node.Manageable, "provide", node.SetProvision{Verb: "provide"})
	add(node.Manageable, "inspect", node.SetProvision{Verb: "inspect"})
	add(node.Manageable, "adopt", node.SetProvision{Verb: "adopt"})
	add(node.Manageable, "clean, erase", node.SetProvision{Verb: "clean", CleanSteps: steps("deploy.erase_devices", nil)})
	add(node.Manageable, "clean, RAID by the BMC", node.SetProvision{Verb: "clean", CleanSteps: steps("raid.delete_configuration", nil), DisableRamdisk: true})
	add(node.Available, "manage", node.SetProvision{Verb: "manage"})
	add(node.Available, "deploy", node.SetProvision{Verb: "deploy"})
	add(node.Active, "rebuild", node.SetProvision{Verb: "rebuild"})
	add(node.Active, "undeploy", node.SetProvision{Verb: "undeploy"})
	add(node.Active, "rescue", node.SetProvision{Verb: "rescue", RescuePassword: "x"})
	add(node.Active, "service, BIOS update", node.SetProvision{Verb: "service", ServiceSteps: update("bios")})
	add(node.Active, "service, BMC update", node.SetProvision{Verb: "service", ServiceSteps: update("bmc")})
	add(node.Active, "service, write an image", node.SetProvision{Verb: "service", ServiceSteps: steps("deploy.write_image", nil)})
	add(node.Active, "service, a site's own step", node.SetProvision{Verb: "service", ServiceSteps: steps("deploy.site_step", nil)})
	return all
}()

// scene is the node that is asked, and the nodes around it.
type scene struct {
	env                      node.Env
	n                        *node.Node
	child, second, neighbour *node.Node
	parent                   *node.Node
}

func newScene(q question) *scene {
	all := drivers.Builtin()
	skills := maps.Clone(all.Catalog().Drivers)
	redfish := *skills["redfish"]
	redfish.VendorMethods = []string{node.VerbResetBMC, node.VerbRaw}
	redfish.Passthru = append(slices.Clone(redfish.Passthru), node.PassthruMethod{Name: "power_cycle"})
	skills["redfish"] = &redfish
	s := &scene{n: newNode("n1", q.state), env: node.Env{
		Now: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC), Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Policy: config.Defaults(all.Policy()),
		Facts: node.Facts{Drivers: skills, PowerSync: true, PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting}, BootDevices: []string{"pxe"}},
	}}
	s.env.Policy.Enabled = nil // all are
	s.env.Facts.Kin, s.env.Facts.Now = s, s.env.Now
	s.n.PowerState, s.n.ParentNode = cmp.Or(q.power, node.PowerOn), "parent"
	if q.byJob {
		s.env.Meta.Ticket = node.Ticket{ID: "job"}
	}
	return s
}

func newNode(uuid string, state node.State) *node.Node {
	interfaces := map[string]string{"deploy": "direct", "inspect": "agent", "rescue": "agent"}
	for _, kind := range []string{"power", "management", "vendor", "raid", "firmware"} {
		interfaces[kind] = "redfish"
	}
	return &node.Node{
		UUID: uuid, Driver: "redfish", Interfaces: interfaces, ProvisionState: state, PowerState: node.PowerOn,
		Owner: node.Owner{Name: "c1", Incarnation: 1, Epoch: 1}, Rev: 1,
	}
}

// marks give a node a protection, and report whether its state can have that.
var marks = map[string]func(*node.Node) bool{
	"in use":            func(n *node.Node) bool { return n.ProvisionState == node.Active },
	"protected":         func(n *node.Node) bool { n.Protected = true; return n.ProvisionState == node.Active },
	"maintenance":       func(n *node.Node) bool { n.Maintenance = true; return true },
	"retired":           func(n *node.Node) bool { n.Retired = true; return n.ProvisionState != node.Available },
	"disable_power_off": func(n *node.Node) bool { n.DisablePowerOff = true; return true },
	"kept off": func(n *node.Node) bool {
		err := n.AddStop(node.Hold{Reason: "heat"})
		n.KeptOff.Stage = node.OffDone
		return err == nil
	},
	"quarantined":   func(n *node.Node) bool { n.Quarantined = "a panic"; return true },
	"not read":      func(n *node.Node) bool { n.Unread = true; return n.ProvisionState == node.Available },
	"may be in use": func(n *node.Node) bool { n.Maintenance, n.Suspect = true, true; return n.ProvisionState != node.Active },
	"enrolled as in use": func(n *node.Node) bool {
		n.Retired, n.RetiredReason = true, node.InUsePrefix
		return n.ProvisionState == node.Manageable
	},
	"guarded":                   guarded(node.BMCTask{Component: "bios"}),
	"guarded, updates the BMC":  guarded(node.BMCTask{Component: "bmc"}),
	"staged":                    guarded(node.BMCTask{Component: "bios", Staged: true}),
	"staged until BMC restarts": guarded(node.BMCTask{Component: "bmc", Staged: true, AsksRestart: true}),
}

func guarded(t node.BMCTask) func(*node.Node) bool {
	t.Step, t.Path = "firmware.update", "/task/1"
	return func(n *node.Node) bool {
		n.Maintenance = true
		n.Guard.Record(t)
		return true
	}
}

// protections set the scene, and report whether it is possible.
var protections = func() map[string]func(*scene) bool {
	all := map[string]func(*scene) bool{
		"doubt":         func(s *scene) bool { s.env.Facts.Trust.Doubt = true; return true },
		"wrong machine": func(s *scene) bool { s.n.Machine = &node.KnownMachine{Other: &node.OtherMachine{}}; return true },
		"new machine": func(s *scene) bool {
			s.n.Machine = &node.KnownMachine{Other: &node.OtherMachine{Tolerated: true}}
			return true
		},
		"our network": func(s *scene) bool { s.env.Facts.Wiring.OwnPorts = true; return true },
		"power-off pending": func(s *scene) bool {
			s.n.MayGoOffTill = s.env.Now.Add(time.Minute)
			return true
		},
		"a parent: power-off pending": func(s *scene) bool {
			s.parent = newNode("parent", node.Active)
			s.parent.MayGoOffTill = s.env.Now.Add(time.Minute)
			return true
		},
		"staged until BMC restarts, and a power-off pending": func(s *scene) bool {
			s.n.MayGoOffTill = s.env.Now.Add(time.Minute)
			return marks["staged until BMC restarts"](s.n)
		},
		"another machine of the BMC: staged until BMC restarts, and shuts down": func(s *scene) bool {
			s.neighbour = newNode("n2", node.Manageable)
			s.neighbour.Intent = &node.Intent{Verb: node.VerbPower, Target: node.SoftPowerOff}
			return marks["staged until BMC restarts"](s.neighbour)
		},
		"a second node: shuts the machine down": func(s *scene) bool {
			s.second = newNode("n2", node.Manageable)
			s.second.Intent = &node.Intent{Verb: node.VerbPower, Target: node.SoftPowerOff}
			return true
		},
	}
	for name, mark := range marks {
		other := func() *node.Node {
			n := newNode("n2", node.Manageable)
			if name == "in use" || name == "protected" {
				n.ProvisionState = node.Active
			}
			mark(n)
			return n
		}
		all[name] = func(s *scene) bool { return mark(s.n) }
		all["a child: "+name] = func(s *scene) bool {
			s.child = other()
			s.child.ParentNode = s.n.UUID
			return true
		}
		all["a second node: "+name] = func(s *scene) bool {
			s.second = other()
			if s.second.Contends() {
				s.env.Facts.Shared = "another node has the same BMC"
			}
			return true
		}
		all["another machine of the BMC: "+name] = func(s *scene) bool { s.neighbour = other(); return true }
	}
	return all
}()

// ask sends a request, and lets its effects succeed until the operation ends or waits.
func (s *scene) ask(q question) string {
	d, err := rules.Step(s.env, s.n, q.msg)
	if refusal, ok := errors.AsType[*node.Error](err); ok {
		return "refused, " + string(refusal.Kind)
	}
	if _, sync := q.msg.(node.SyncSample); sync && len(d.Effects) == 0 {
		if d.Node == nil {
			return "left alone"
		}
		return believed
	}
	for d.Node != nil && d.Node.Intent != nil && len(d.Effects) > 0 {
		e := d.Effects[0]
		if answer := s.stops(d.Node, e); answer != "" {
			return answer
		}
		outcome := e.Done()
		outcome.State = e.Want
		d, err = rules.Step(s.env, d.Node, outcome)
		if err != nil {
			return "error: " + err.Error()
		}
	}
	return done
}

// stops says what becomes of an effect that may not run; "" = it may.
func (s *scene) stops(n *node.Node, e node.Effect) string {
	_, obstacles := protection.Admit(&s.env.Facts, n, e)
	switch {
	case len(obstacles) == 0:
		return ""
	case protection.HeldByDoubt(obstacles):
		return held
	default:
		return failed
	}
}

// Parent implements node.Kin, like the next three methods.
func (s *scene) Parent(*node.Node) *node.Node          { return s.parent }
func (s *scene) Children(n *node.Node) []*node.Node    { return s.around(n, s.child) }
func (s *scene) SameMachine(n *node.Node) []*node.Node { return s.around(n, s.second) }
func (s *scene) SameBMC(n *node.Node) []*node.Node     { return s.around(n, s.neighbour) }

func (s *scene) around(n, other *node.Node) []*node.Node {
	if other == nil || n.UUID != s.n.UUID {
		return nil
	}
	return []*node.Node{other}
}

// A vendor method that declares nothing counts as doing everything.
func TestEveryProtectionStopsAnUndeclaredMethod(t *testing.T) { // G1
	for name, set := range protections {
		unrelated := strings.HasPrefix(name, "another machine") && !strings.Contains(name, "guarded") && !strings.Contains(name, "staged")
		recordOnly := strings.HasSuffix(name, ": not read") // another node's record being old says nothing about the machine
		if unrelated || recordOnly {
			continue
		}
		asked := 0
		for _, state := range []node.State{node.Manageable, node.Available, node.Active} {
			q := question{state: state, msg: node.Passthru{Method: "power_cycle"}}
			if s := newScene(q); set(s) {
				asked++
				assert.Contains(t, s.ask(q), "refused", "%s, in state %s", name, state)
			}
		}
		assert.Positive(t, asked, name)
	}
	free := question{state: node.Manageable, msg: node.Passthru{Method: "power_cycle"}}
	assert.Equal(t, done, newScene(free).ask(free), "nothing protects this machine")
}

func TestShippedDriversDeclareTheirActs(t *testing.T) {
	for name, skills := range drivers.Builtin().Catalog().Drivers {
		for _, row := range skills.Steps {
			assert.NotZero(t, row.Acts, "step %s.%s of %s", row.Interface, row.Step, name)
		}
		for _, method := range skills.Passthru {
			assert.NotZero(t, method.Acts, "method %s of %s", method.Name, name)
		}
	}
}

func TestStepsThatResetABMCSaySo(t *testing.T) { // S17
	n := &node.Node{Interfaces: map[string]string{"management": "idrac-redfish"}}
	for step, resets := range map[string]bool{"reset_idrac": true, "clear_job_queue": true, "known_good_state": true, "set_bmc_clock": false} {
		acts := drivers.Builtin().Catalog().StepActs(n, node.StepSpec{Interface: "management", Step: step}, false)
		assert.Equal(t, resets, acts.Has(gate.ResetsBMC), step)
	}
}

func TestAnotherProjectNeedsALoginToProtectAMachine(t *testing.T) { // A6, A2
	off := node.SetPower{Target: node.PowerOff}
	s := newScene(question{state: node.Manageable})
	s.n.PlacedOwner, s.second = "blue", newNode("theirs", node.Enroll)
	marks["enrolled as in use"](s.second)
	_, err := rules.Step(s.env, s.n, off)
	require.ErrorContains(t, err, "A node outside this project has the same machine", "the operator's node needs no login")

	s.second.PlacedOwner = "red"
	_, err = rules.Step(s.env, s.n, off)
	require.NoError(t, err, "it has only written the address")

	s.second.ProvisionState = node.Manageable
	_, err = rules.Step(s.env, s.n, off)
	require.Error(t, err)
	assert.NotContains(t, err.Error(), "theirs")

	s.second.PlacedOwner = "blue"
	_, err = rules.Step(s.env, s.n, off)
	assert.ErrorContains(t, err, "Node theirs has the same machine. The machine was in use when it was enrolled.")
}

func TestTwoMarkedNodesCanSwitchTheirMachineOff(t *testing.T) { // G2
	s := newScene(question{state: node.Manageable})
	s.second = newNode("n2", node.Manageable)
	marks["enrolled as in use"](s.n)
	marks["enrolled as in use"](s.second)
	assert.Equal(t, done, s.ask(question{msg: node.SetPower{Target: node.PowerOff}}))
}

func TestThePowerSyncSparesAMachineThatASecondNodeHasInUse(t *testing.T) { // H2
	q := question{state: node.Active, power: node.PowerOff, msg: node.SyncSample{Rev: 1, State: node.PowerOn}}
	s := newScene(q)
	s.second = newNode("n2", node.Enroll) // it has not logged in, so it does not contend for the machine
	for _, n := range []*node.Node{s.n, s.second} {
		marks["enrolled as in use"](n)
	}
	assert.Equal(t, believed, s.ask(q))
}

func TestAProtectionThatAppearsStopsTheNextCommandButNoReboot(t *testing.T) { // G1, S9
	s := newScene(question{state: node.Manageable})
	d, err := rules.Step(s.env, s.n, node.SetPower{Target: node.Rebooting})
	require.NoError(t, err)
	s.second = newNode("n2", node.Active)
	assert.Equal(t, failed, s.stops(d.Node, d.Effects[0]))

	off := d.Effects[0].Done()
	off.State = node.PowerOff
	d, err = rules.Step(s.env, d.Node, off)
	require.NoError(t, err)
	assert.Equal(t, node.PowerOn, d.Effects[0].Act)
	assert.Empty(t, s.stops(d.Node, d.Effects[0]))
}

func TestAProtectionKnowsSinceWhenItHolds(t *testing.T) {
	s := newScene(question{state: node.Active})
	s.n.Protected = true // an earlier release has set it
	began := s.env.Now
	for range 2 {
		d, err := rules.Step(s.env, s.n, node.SetMaintenance{On: true, Reason: s.env.Now.String()})
		require.NoError(t, err)
		s.n, s.env.Now = d.Node, s.env.Now.Add(time.Hour)
	}
	since := map[gate.Kind]time.Time{}
	for _, p := range protection.Obstacles(&s.env.Facts, s.n, node.SetProvision{Verb: "rebuild"}, nil, gate.Operator) {
		since[p.Kind] = protection.Explain(p, true).Since
	}
	assert.Equal(t, map[gate.Kind]time.Time{gate.Protected: {}, gate.Maintenance: began}, since)
}
