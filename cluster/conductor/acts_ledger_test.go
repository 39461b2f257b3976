// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/conductor/drivers"
	"ferrite/internal/sim"
	"ferrite/node"
	"ferrite/node/gate"
)

// actOf says which act an event of a simulated machine is. The other events are no acts, or follow from one of these.
var actOf = map[sim.EventKind]gate.Acts{
	sim.Boots: gate.Starts, sim.GoesOff: gate.SwitchesOff, sim.Reboots: gate.Reboots, sim.NMISent: gate.MayCrash,
	sim.BootSet: gate.SetsBoot, sim.SettingsChanged: gate.Configures,
	sim.DriveChanged: gate.Erases, sim.FilesWritten: gate.Erases, sim.ArraysChanged: gate.Erases,
	sim.FirmwareInstalled: gate.Flashes, sim.BMCRestarts: gate.ResetsBMC,
}

// actLedger keeps the effects that a conductor performs, and the acts that its machines undergo.
type actLedger struct {
	mu        sync.Mutex
	effects   map[string][]timedEffect // by the name of their node
	acts      map[int][]timedAct       // by machine
	rebooting map[int]bool             // the machine's next boot belongs to a reboot
	performed map[work]bool
}

type timedEffect struct {
	node.Effect
	at time.Time
}

type timedAct struct {
	act     gate.Acts
	detail  string
	ordered time.Time
}

// work is a step, a vendor method or a kind of effect, with the interface that does it.
type work struct{ iface, name string }

func newActLedger() *actLedger {
	return &actLedger{effects: map[string][]timedEffect{}, acts: map[int][]timedAct{}, rebooting: map[int]bool{}, performed: map[work]bool{}}
}

// onEffect sleeps before and after it reads the fake clock, so that no act has the same time as an effect's beginning.
func (l *actLedger) onEffect(n *node.Node, e node.Effect) {
	time.Sleep(time.Microsecond)
	defer time.Sleep(time.Microsecond)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.performed[workOf(n, e)] = true
	if node.Commands(e) { // what happens during a wait is charged to the command before it
		l.effects[n.Name] = append(l.effects[n.Name], timedEffect{e, time.Now()})
	}
}

func workOf(n *node.Node, e node.Effect) work {
	switch {
	case e.Step.Agent:
		return work{n.Interfaces["deploy"], e.Step.Name()}
	case e.Kind == node.RunStep, e.Kind == node.FollowStep:
		return work{n.Interfaces[e.Step.Interface], e.Step.Name()}
	case e.Kind == node.CallPassthru:
		return work{n.Interfaces["vendor"], e.Step.Step}
	default:
		return work{n.Interfaces["power"], string(e.Kind)}
	}
}

func (l *actLedger) onEvent(e sim.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	act := actOf[e.Kind]
	switch {
	case e.Kind == sim.Interrupted && e.Detail == "reset", e.Kind == sim.Reboots:
		act, l.rebooting[e.Machine] = gate.Reboots, true
	case e.Kind == sim.Boots && l.rebooting[e.Machine]:
		act, l.rebooting[e.Machine] = 0, false
	}
	if e.Ordered.IsZero() {
		e.Ordered = time.Now()
	}
	if act != 0 {
		l.acts[e.Machine] = append(l.acts[e.Machine], timedAct{act, e.Detail, e.Ordered})
	}
}

// judge returns all that a machine has undergone, and a sentence for each act that was not declared. An act belongs to the last
// command that began before it was ordered: a BMC may carry it out in a later boot, or after a task.
func (l *actLedger) judge(machine int, name string) (undergone gate.Acts, undeclared []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range l.acts[machine] {
		undergone |= a.act
		earlier := slices.DeleteFunc(slices.Clone(l.effects[name]), func(e timedEffect) bool { return e.at.After(a.ordered) })
		if len(earlier) == 0 {
			undeclared = append(undeclared, fmt.Sprintf("no effect had begun that would %s", a.act))
		}
		for _, e := range answerable(earlier) {
			if !e.Acts.Has(a.act) {
				undeclared = append(undeclared, fmt.Sprintf("%s in phase %q has not declared that it would %s (%s)", e.Kind, e.Phase, a.act, a.detail))
			}
		}
	}
	return undergone, undeclared
}

// answerable returns the last effect and, if that is a follow-up, the step that a user has asked for. A request is judged by the
// declaration of that step, before its follow-ups are known.
func answerable(effects []timedEffect) []timedEffect {
	if len(effects) == 0 {
		return nil
	}
	last := effects[len(effects)-1]
	isFollowUp := func(st node.StepSpec) bool { return st.Kept && !st.Agent || st.Step == "fetch_image" }
	for _, e := range slices.Backward(effects) {
		isOrigin := e.Step.Interface == last.Step.Interface && !isFollowUp(e.Step)
		if isFollowUp(last.Step) && isOrigin {
			return []timedEffect{last, e}
		}
	}
	return []timedEffect{last}
}

// checkCoverage fails for each step, vendor method and kind of command that no case has run. The interfaces of one descriptor share
// their code, so one of them is enough.
func (l *actLedger) checkCoverage(t *testing.T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := map[string]bool{}
	for _, d := range drivers.Builtin() {
		offered, ran := map[string]string{}, map[string]bool{}
		for _, in := range d.Interfaces {
			for _, name := range offeredWork(in.Skills) {
				offered[name] = in.Name
			}
			for w := range l.performed {
				ran[w.name] = ran[w.name] || w.iface == in.Name
			}
		}
		for name, iface := range offered {
			assert.True(t, ran[name], "no case runs %q of the interface %s: add one to acts_cases_test.go", name, iface)
		}
	}
	for w := range l.performed {
		all[w.name] = true
	}
	for _, kind := range effectKinds(t) {
		hasOwnName := kind == node.RunStep || kind == node.CallPassthru
		if node.Commands(node.Effect{Kind: kind}) && !hasOwnName {
			assert.True(t, all[string(kind)], "no case has the effect %q: add one to acts_cases_test.go", kind)
		}
	}
}

// offeredWork lists what skills offer to do to a machine.
func offeredWork(k *node.Skills) (names []string) {
	if k == nil || k.Pretends {
		return nil
	}
	for _, row := range k.Steps {
		st := node.StepSpec{Interface: row.Interface, Step: row.Step}
		if !st.CallsService() && row.Interface != k.PretendsAs {
			names = append(names, st.Name())
		}
	}
	for _, m := range k.Passthru {
		names = append(names, m.Name)
	}
	hasBMC := k.Reach.Address != ""
	for kind, offers := range map[node.EffectKind]bool{
		node.DrivePower: hasBMC, node.SetBoot: hasBMC, node.SendNMI: k.NMI, node.Light: k.Identify, node.ClearLog: k.EventLog,
		node.InsertMedia: k.VirtualMedia, node.EjectMedia: k.VirtualMedia, node.SwitchIndicator: k.Indicators,
		node.SwitchBootMode: k.BootMode, node.SwitchSecureBoot: k.SecureBoot,
		node.ResetBMC: slices.Contains(k.VendorMethods, node.VerbResetBMC), node.SendRaw: slices.Contains(k.VendorMethods, node.VerbRaw),
	} {
		if offers {
			names = append(names, string(kind))
		}
	}
	return names
}

// effectKinds reads the constants from their source, because the product needs no list of them.
func effectKinds(t *testing.T) (kinds []node.EffectKind) {
	constant := regexp.MustCompile(`EffectKind = "(.*?)"`)
	files, _ := filepath.Glob("../../node/*.go")
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, found := range constant.FindAllSubmatch(text, -1) {
			kinds = append(kinds, node.EffectKind(found[1]))
		}
	}
	require.Contains(t, kinds, node.DrivePower)
	return kinds
}
