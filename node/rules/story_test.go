// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"ferrite/internal/config"
	"ferrite/node"
)

// TestStories runs testdata/stories: what happens to one node, message by message. -rewrite writes the answers again;
// read the diff. Commands, with "Field: value" lines below them:
//
//	node                the node as it is; fields of Node. States not given: fake-hardware, available, power off
//	env                 changes Policy, Facts, Meta and Self by their fields; "ClusterVersion: 8" is a cluster during its upgrade
//	msg NAME [dry]      a message, fields as in message.go; dry: only look
//	patch [stale] [reset] [dry]   PATCH: "field: value", or "remove: field"
//	done [op=..] [count=..] [dry] an outcome, of the open phase unless said otherwise
//	run                 runs what is asked for, with success, until the node is idle
//	crash [to=NAME]     the effects under way are lost; the same conductor, restarted, or another activates the node
//	sync, recover       a power reading: "State: ..." or "Err: ..."
//	seen [at=PLACE]     the BMC reports an identity: fields of Identity
//	quarantine          the rules failed so
//	states NAME [minor=N]  the message in each of the 30 provision states, each time on a fresh copy
//	show FIELD...       fields of the node
//	later DURATION      time passes
//	boot                like run, then the agent looks up and sends a heartbeat; only the last answer is shown
//	since FIELD...      the record is from before these events of Trust
//	drivers             adds the drivers of MoreDrivers
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
		s := newStory()
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			out := s.command(t, d)
			if d.HasArg("quiet") && !strings.HasPrefix(out, "refused") { // a command that only sets the scene
				return string(s.n.ProvisionState)
			}
			return out
		})
	})
}

// RealDrivers are the skills of the drivers that there are: see drivers_test.go.
var RealDrivers node.Drivers

// RealPolicy returns a policy with their hardware types and interfaces.
var RealPolicy func() node.Policy

// MoreDrivers are left out unless a story asks for them, so that others can show an interface without a driver.
var MoreDrivers node.Drivers

// story is one file under way.
type story struct {
	env     node.Env
	n       *node.Node
	effects []node.Effect
	ids     int
}

func newStory() *story {
	s := &story{env: node.Env{
		Now:    time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC),
		Self:   node.Owner{Name: "c1", Incarnation: 1},
		Policy: config.Defaults(RealPolicy()),
		Facts: node.Facts{
			PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting, node.SoftRebooting, node.SoftPowerOff},
			PowerSync:    true, BootDevices: []string{"pxe", "disk"}, Drivers: RealDrivers,
		},
		Meta: node.Meta{By: "ann", RequestID: "req-1", Minor: 115},
	}}
	s.n = s.fresh("fake-hardware")
	return s
}

// fresh is a healthy idle node of a hardware type.
func (s *story) fresh(driver string) *node.Node {
	h, _ := s.env.Policy.Types.Find(driver)
	in := map[string]string{}
	for _, k := range node.InterfaceKinds {
		in[k] = s.env.Policy.Default(h, k)
	}
	return &node.Node{
		UUID: "n1", Name: "web1", Driver: driver, Interfaces: in, ProvisionState: node.Available, PowerState: node.PowerOff,
		Owner: node.Owner{Name: "c1", Incarnation: 1, Epoch: 1}, Outer: 1, Rev: 1,
	}
}

func (s *story) command(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	dry := d.HasArg("dry")
	switch d.Cmd {
	case "node":
		f := fields(t, d.Input)
		driver, _ := f["Driver"].(string)
		if driver == "" {
			driver = "fake-hardware"
		}
		s.n, s.effects = s.fresh(driver), nil
		in := s.n.Interfaces
		fill(t, f, s.n)
		s.n.KeysToFields() // stories are written in the released form
		for k, v := range in {
			if s.n.Interfaces[k] == "" {
				s.n.Interfaces[k] = v
			}
		}
		return "ok"
	case "env":
		f := fields(t, d.Input)
		if f["Holders"] != nil { // they replace the earlier ones
			s.env.Facts.Holders = nil
		}
		fill(t, f, &s.env.Policy)
		fill(t, f, &s.env.Facts)
		fill(t, f, &s.env.Meta)
		fill(t, f, &s.env.Self)
		return "ok"
	case "msg":
		m := message(t, d.CmdArgs[0].Key, fields(t, d.Input))
		if c, ok := m.(node.CreateNode); ok {
			s.n = nil
			return s.step(c, dry)
		}
		return s.step(m, dry)
	case "patch":
		m := s.patch(t, d.Input)
		m.ResetInterfaces = d.HasArg("reset")
		if d.HasArg("stale") {
			m.Base--
		}
		return s.step(m, dry)
	case "done":
		m := node.Done{}
		if s.n.Intent != nil {
			m.Op, m.Phase, m.Count = s.n.Intent.ID, s.n.Intent.Phase, s.n.Intent.Count
		} else if p := s.n.Paused; p != nil {
			m.Op, m.Phase, m.Count = p.ID, p.Phase, p.Count
		}
		d.MaybeScanArgs(t, "op", &m.Op)
		d.MaybeScanArgs(t, "count", &m.Count)
		fill(t, fields(t, d.Input), &m)
		s.effects = slices.DeleteFunc(s.effects, func(e node.Effect) bool { return e.Op == m.Op && e.Count == m.Count })
		return s.step(m, dry)
	case "run":
		return s.run()
	case "later":
		s.env.Now = s.env.Now.Add(time.Duration(value(d.CmdArgs[0].Key).(int64)))
		return "ok"
	case "boot":
		s.run()
		s.step(node.Lookup{Token: "t"}, false)
		return s.step(node.Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t"}, false)
	case "since":
		for _, a := range d.CmdArgs {
			fill(t, map[string]any{a.Key: s.n.Rev + 1}, &s.env.Facts.Trust)
		}
		return "ok"
	case "drivers":
		s.env.Facts.Drivers = maps.Clone(RealDrivers)
		maps.Copy(s.env.Facts.Drivers, MoreDrivers)
		return "ok"
	case "crash":
		s.effects = nil
		s.env.Self.Incarnation++
		d.MaybeScanArgs(t, "to", &s.env.Self.Name)
		return s.step(node.Activated{}, dry)
	case "sync":
		m := node.SyncSample{Rev: s.n.Rev}
		fill(t, fields(t, d.Input), &m)
		m.Failed = m.Err != ""
		return s.step(m, dry)
	case "seen":
		m := node.MachineSeen{At: s.env.Facts.Drivers.PlaceOf(s.n)}
		d.MaybeScanArgs(t, "at", &m.At)
		fill(t, fields(t, d.Input), &m)
		return s.step(m, dry)
	case "recover":
		m := node.RecoverySample{Rev: s.n.Rev}
		fill(t, fields(t, d.Input), &m)
		return s.step(m, dry)
	case "quarantine":
		return s.quarantine(d.Input)
	case "states":
		return s.states(t, d)
	case "show":
		var b strings.Builder
		for _, a := range d.CmdArgs {
			fmt.Fprintf(&b, "%s: %s\n", a.Key, shownField(s.n, a.Key))
		}
		return b.String()
	default:
		t.Fatalf("%s: no command %q", d.Pos, d.Cmd)
		return ""
	}
}

// tick returns the Env of the next step; steps are a minute apart.
func (s *story) tick() node.Env {
	env := s.env
	s.ids++
	env.ID = fmt.Sprintf("op%d", s.ids)
	s.env.Now = s.env.Now.Add(time.Minute)
	return env
}

func (s *story) quarantine(cause string) string {
	d, err := Quarantine(s.tick(), s.n, cause)
	out := s.print(d, err)
	s.n = d.Node
	return out
}

// step takes one message to the node.
func (s *story) step(m node.Msg, dry bool) string {
	d, err := Step(s.tick(), s.n, m)
	out := s.print(d, err)
	if dry {
		return out + "(not kept)\n"
	}
	if err == nil && d.Delete {
		s.n = nil
	} else if d.Node != nil {
		c := *d.Node
		c.Rev++
		s.n = &c
	}
	s.effects = append(s.effects, d.Effects...)
	return out
}

// run completes each pending effect successfully until none is left.
func (s *story) run() string {
	var b strings.Builder
	for len(s.effects) > 0 {
		e := s.effects[0]
		s.effects = s.effects[1:]
		m := e.Done()
		m.State = e.Want
		if e.Kind == node.Verify {
			m.State = s.n.PowerState
		}
		fmt.Fprintf(&b, "# done: %s, phase %q\n%s", e.Kind, e.Phase, s.step(m, false))
	}
	return b.String()
}

// states shows what a message does in each provision state, a line a state.
func (s *story) states(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	env, keep := s.env, s.n
	defer func() { s.n = keep }()
	d.MaybeScanArgs(t, "minor", &env.Meta.Minor)
	name := d.CmdArgs[0].Key
	var b strings.Builder
	var answers []string // refusals and "nothing", each with the states that give it
	where := map[string][]string{}
	for _, st := range stateOrder {
		n := *keep
		n.ProvisionState, n.TargetProvisionState = st, ""
		if f := node.StateTable[st]; f.Target != "" {
			n.TargetProvisionState = f.Target
		}
		s.n = &n
		var m node.Msg
		if name == "patch" {
			m = s.patch(t, d.Input)
		} else {
			m = message(t, name, fields(t, d.Input))
		}
		got, err := Step(env, &n, m)
		answer := brief(got, err)
		if err == nil && answer != "nothing" {
			fmt.Fprintf(&b, "%-15s  %s\n", st, answer)
			continue
		}
		if where[answer] == nil {
			answers = append(answers, answer)
		}
		where[answer] = append(where[answer], string(st))
	}
	for _, a := range answers {
		if len(where[a]) > len(stateOrder)/2 {
			fmt.Fprintf(&b, "%s: the other %d\n", a, len(where[a]))
			continue
		}
		fmt.Fprintf(&b, "%s: %s\n", a, strings.Join(where[a], ", "))
	}
	return b.String()
}

// stateOrder is the order of the states as record_words.go has them.
var stateOrder = []node.State{
	node.Enroll, node.Manageable, node.Available, node.Active, node.ErrorState, node.Rescue, node.Verifying, node.Deploying, node.WaitCallBack, node.DeployFailed, node.DeployHold,
	node.Cleaning, node.CleanWait, node.CleanFailed, node.CleanHold, node.Deleting, node.Inspecting, node.InspectFailed, node.InspectWait, node.Adopting, node.AdoptFailed,
	node.Rescuing, node.RescueWait, node.RescueFailed, node.Unrescuing, node.UnrescueFailed, node.Servicing, node.ServiceWait, node.ServiceFailed, node.ServiceHold,
}
