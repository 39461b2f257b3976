// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package family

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

	"ferrite/conductor/drivers"
	"ferrite/internal/config"
	"ferrite/node"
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
	"quarantined":       func(n *node.Node) bool { n.Quarantined = "a panic"; return true },
	"not read":          func(n *node.Node) bool { n.Unread = true; return n.ProvisionState == node.Available },
	"may be in use":     func(n *node.Node) bool { n.Maintenance, n.Suspect = true, true; return n.ProvisionState != node.Active },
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
		n.Maintenance, n.DriverInternalInfo = true, map[string]any{node.BMCTaskKey: t.Stored()}
		return true
	}
}

// protections set the scene, and report whether it is possible.
var protections = func() map[string]func(*scene) bool {
	all := map[string]func(*scene) bool{
		"doubt":       func(s *scene) bool { s.env.Facts.Trust.Doubt = true; return true },
		"our network": func(s *scene) bool { s.env.Facts.Wiring.OwnPorts = true; return true },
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
	d, err := node.Step(s.env, s.n, q.msg)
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
		d, err = node.Step(s.env, d.Node, outcome)
		if err != nil {
			return "error: " + err.Error()
		}
	}
	return done
}

// stops says what becomes of an effect that may not run; "" = it may.
func (s *scene) stops(n *node.Node, e node.Effect) string {
	if s.env.Facts.Trust.Doubt && n.Withholds(e) {
		return held
	}
	store, sharers := &nodes{all: []*node.Node{n}}, []string(nil)
	if s.child != nil {
		store.all = append(store.all, s.child)
	}
	if s.second != nil {
		store.all, sharers = append(store.all, s.second), []string{s.second.UUID}
	}
	x := New(store, nil)
	if e.CutsPower() && x.MustStayOn(n, sharers) != "" {
		return failed
	}
	if e.CutsPower() && e.Kind == node.DrivePower && x.SparesInUse(n, sharers) != "" {
		return failed
	}
	return ""
}
