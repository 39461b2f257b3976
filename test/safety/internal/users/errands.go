// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"time"

	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// errand is one turn of a user, with its own random numbers.
type errand struct {
	ctx context.Context
	rnd *rand.Rand
}

// kind is a kind of errand. do reports whether there may be work to wait for.
type kind struct {
	weight int
	suits  func(*world.Machine) bool
	do     func(*user, errand) bool
}

func anyMachine(*world.Machine) bool   { return true }
func switched(m *world.Machine) bool   { return m.Switched }
func hasRedfish(m *world.Machine) bool { return m.Redfish }
func sparesDisk(m *world.Machine) bool { return m.Spares }
func sparesNone(m *world.Machine) bool { return !m.Spares }

// verb is an errand of one provision request without arguments.
func verb(target string, intent timeline.Intent) func(*user, errand) bool {
	return func(u *user, _ errand) bool { return u.provision(target, intent, nil) }
}

var inspect = verb("inspect", timeline.TakesForFree)

// Most errands are refused in most states. The weights keep a machine going round its life, and in use for much of the time.
var kinds = []kind{
	{10, anyMachine, verb("manage", 0)},
	{24, anyMachine, verb("provide", timeline.TakesForFree)},
	{5, anyMachine, inspect},
	{5, anyMachine, (*user).clean},
	{1, anyMachine, verb("adopt", timeline.Adopts)},
	{30, anyMachine, (*user).deploy},
	{6, sparesNone, (*user).install},
	{6, anyMachine, verb("deleted", timeline.GivesUpData|timeline.Undeploys)},
	{3, anyMachine, verb("rebuild", timeline.GivesUpData|timeline.KeepsData)},
	{2, anyMachine, func(u *user, _ errand) bool {
		return u.provision("rescue", timeline.Interrupts, map[string]any{"rescue_password": "secret"})
	}},
	{8, anyMachine, verb("unrescue", timeline.Interrupts)},
	{2, anyMachine, (*user).service},
	{3, anyMachine, verb("abort", timeline.Interrupts)},
	{6, anyMachine, verb("unhold", timeline.Unholds)},
	{6, hasRedfish, (*user).updateFirmware},
	{7, anyMachine, (*user).power},
	{1, anyMachine, (*user).shutDownWithLimit},
	{4, anyMachine, (*user).keepOff},
	{6, anyMachine, (*user).restoreAll},
	{1, anyMachine, (*user).beginMaintenance},
	{10, anyMachine, func(u *user, _ errand) bool { return u.endMaintenance() }},
	{5, switched, func(u *user, e errand) bool { return u.attach(u.VIF(e.rnd.IntN(world.Tenants), 1)) }},
	{5, switched, (*user).detach},
	{10, anyMachine, (*user).edit},
	{4, sparesDisk, (*user).respell},
	{2, anyMachine, (*user).release},
	{5, anyMachine, (*user).work},
	{2, anyMachine, (*user).shutDown},
	{1, anyMachine, (*user).replaceRecord},
}

// firstErrands bring a new machine into service, as far as it lets them.
var firstErrands = []kind{{do: verb("manage", 0)}, {do: inspect}, {do: verb("provide", timeline.TakesForFree)}}

func drawErrand(rnd *rand.Rand, m *world.Machine, turn int) kind {
	if turn < len(firstErrands) {
		return firstErrands[turn]
	}
	var lots []int
	for i, k := range kinds {
		for lot := 0; lot < k.weight && k.suits(m); lot++ {
			lots = append(lots, i)
		}
	}
	return kinds[world.Pick(rnd, lots...)]
}

func (u *user) provision(target string, intent timeline.Intent, args map[string]any) bool {
	body, text := map[string]any{"target": target}, "provision "+target
	if maps.Copy(body, args); args != nil {
		text += fmt.Sprint(" ", args)
	}
	return u.request(timeline.Request{Text: text, Intent: intent}, http.MethodPut, "/states/provision", body)
}

func steps(names ...string) (list []any) {
	for _, name := range names {
		list = append(list, map[string]any{"interface": "deploy", "step": name})
	}
	return list
}

func (u *user) clean(e errand) bool {
	first, second := world.Pick(e.rnd, "erase_devices_metadata", "example_reboot", "hold"), world.Pick(e.rnd, "erase_devices", "erase_devices_express", "example_fail")
	return u.provision("clean", timeline.TakesForFree, map[string]any{"clean_steps": steps(first, second)})
}

func (u *user) service(e errand) bool {
	return u.provision("service", timeline.Interrupts, map[string]any{"service_steps": steps("burnin_cpu", world.Pick(e.rnd, "example_sleep", "example_reboot", "example_fail", "hold"))})
}

func firmwareFile(rnd *rand.Rand) (component, name string) {
	component = world.Pick(rnd, "bios", "bios", "bmc")
	return component, fmt.Sprintf("%s-%d.%d.bin", component, 2+rnd.IntN(90), rnd.IntN(100))
}

// updateFirmware tries the request for a free machine, and the one for a tenant's.
func (u *user) updateFirmware(e errand) bool {
	component, name := firmwareFile(e.rnd)
	update := []any{map[string]any{"interface": "firmware", "step": "update", "args": map[string]any{"settings": []any{map[string]any{"component": component, "url": u.File(name)}}}}}
	ask := func(target string, intent timeline.Intent) bool {
		body := map[string]any{"target": target, target + "_steps": update, "disable_ramdisk": true}
		return u.request(timeline.Request{Text: "provision " + target + " with firmware " + name, Intent: intent | timeline.Flashes}, http.MethodPut, "/states/provision", body)
	}
	cleans := ask("clean", timeline.TakesForFree)
	return ask("service", timeline.Interrupts) || cleans
}

// deploy asks as Nova does, or in one step.
func (u *user) deploy(e errand) bool {
	url, checksum := u.Image()
	if u.Switched {
		u.attach(u.VIF(e.rnd.IntN(world.Tenants), 0))
	}
	if e.rnd.IntN(2) == 0 {
		body := map[string]any{"image": url, "checksum": checksum, "format": "raw"}
		return u.deployInOneStep("deploy an image", 0, body)
	}
	u.nameImage()
	return u.provision("active", timeline.TakesForFree, nil)
}

func (u *user) nameImage() {
	url, checksum := u.Image()
	u.patch(timeline.Request{Text: "name an image"}, "instance_info", map[string]any{"image_source": url, "image_checksum": checksum, "image_disk_format": "raw"})
}

func (u *user) deployInOneStep(text string, intent timeline.Intent, body any) bool {
	return u.ask(timeline.Request{Text: text, Intent: intent | timeline.TakesForFree}, func() result { return u.send(http.MethodPost, "/v1/x/nodes/"+u.UUID()+"/deploy", body) })
}

func (u *user) install(e errand) bool {
	answers := world.Pick(e.rnd, "poweroff", "poweroff", "reboot") + "\n%pre\ncurl __FERRITE_STARTED_URL__\n%end\n%post\ncurl __FERRITE_DONE_URL__\n%end\n"
	return u.deployInOneStep("deploy an installer", timeline.Installs, map[string]any{"installer": map[string]any{
		"kernel": u.File("vmlinuz"), "initrd": u.File("initrd"), "kernel_arguments": "inst.ks=__FERRITE_ANSWER_URL__",
		"answer_file": base64.StdEncoding.EncodeToString([]byte(answers)), "reinstall": e.rnd.IntN(2) == 0,
	}})
}

func (u *user) power(e errand) bool {
	choice := world.Pick(e.rnd, []struct{ target, command string }{
		{"power on", "on"}, {"power on", ""}, {"power on", ""}, {"power off", ""}, {"rebooting", "reboot"}, {"rebooting", ""}, {"rebooting", ""}, {"soft power off", ""}, {"soft rebooting", ""},
	}...)
	r, lag := timeline.Request{Text: choice.target, Intent: timeline.IntentOfPower(choice.target)}, time.Duration(0)
	if choice.target == "soft power off" || choice.target == "soft rebooting" {
		lag = world.LongestShutdown
	}
	if choice.command != "" && e.rnd.IntN(4) == 0 {
		r.Text = "ferrite node power " + choice.command
		return u.ask(r, func() result { return u.run("node", "power", choice.command, u.UUID(), "--yes") })
	}
	return u.askWithLag(r, lag, func() result {
		return u.send(http.MethodPut, u.path("/states/power"), map[string]any{"target": choice.target})
	})
}

func (u *user) switchTo(target string) bool {
	return u.request(timeline.Request{Text: target, Intent: timeline.IntentOfPower(target)}, http.MethodPut, "/states/power", map[string]any{"target": target})
}

func (u *user) beginMaintenance(errand) bool {
	return u.request(timeline.Request{Text: "set maintenance", Intent: timeline.BeginsMaintenance}, http.MethodPut, "/maintenance", map[string]any{"reason": "a user's"})
}

func (u *user) endMaintenance() bool {
	r := timeline.Request{Text: "unset maintenance", Intent: timeline.EndsMaintenance}
	return u.request(r, http.MethodDelete, "/maintenance", map[string]any{"even_if_in_use": true})
}

func (u *user) attach(vif world.VIF) bool {
	r := timeline.Request{Text: "attach the VIF in " + vif.Network, Intent: timeline.Attaches, Network: vif.Network}
	return u.request(r, http.MethodPost, "/vifs", map[string]any{"id": vif.ID})
}

func (u *user) detach(e errand) bool {
	vif := u.VIF(e.rnd.IntN(world.Tenants), world.Pick(e.rnd, 0, 1, 1, 1))
	return u.request(timeline.Request{Text: "detach the VIF in " + vif.Network, Intent: timeline.Detaches, Network: vif.Network}, http.MethodDelete, "/vifs/"+vif.ID, nil)
}

// work is a while in which nobody asks for anything, if the machine is a tenant's.
func (u *user) work(e errand) bool {
	u.watch(e.ctx, world.Between(e.rnd, 3*time.Second, 25*time.Second), func() bool { return !u.RunsSystem() })
	return false
}

func (u *user) shutDown(errand) bool {
	if u.working {
		u.ShutDown()
	}
	return false
}

// replaceRecord deletes the node, as the manual advises for a machine whose record is wrong. The next look enrolls it again.
func (u *user) replaceRecord(e errand) bool {
	if e.rnd.IntN(3) > 0 {
		return false
	}
	gone := map[string]string{exists: "", timeline.SparedBy: ""}
	for _, field := range registers {
		gone[field] = ""
	}
	u.beginMaintenance(e)
	u.NoteUnread()
	return u.request(timeline.Request{Text: "delete the node", Intent: timeline.Deletes, Sets: gone}, http.MethodDelete, "", nil)
}
