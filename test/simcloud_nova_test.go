// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/testwait"
)

// lifeStage is one thing that Nova or an operator does with a machine.
type lifeStage struct {
	name  string
	needs string // the stage before it on the shortest way there
	do    func(*guest) error
}

// serverLife lists the stages in the order of a whole life. "provide" and "release" are "cleaning" and "delete" without cleaning.
var serverLife = []lifeStage{
	{"cleaning", "", func(g *guest) error { return g.provide(true) }},
	{"create", "provide", (*guest).spawn},
	{"reboot", "create", (*guest).reboot},
	{"attach", "create", func(g *guest) error { return g.plug(1) }},
	{"detach", "attach", func(g *guest) error { return g.unplug(1) }},
	{"rebuild", "create", func(g *guest) error { return g.install("rebuild", 1) }},
	{"rescue", "create", (*guest).rescue},
	{"unrescue", "rescue", (*guest).unrescue},
	{"delete", "create", func(g *guest) error { return g.destroy(true) }},
}

var shortcuts = []lifeStage{
	{"provide", "", func(g *guest) error { return g.provide(false) }},
	{"release", "", func(g *guest) error { return g.destroy(false) }},
}

func stageNamed(name string) lifeStage {
	all := slices.Concat(serverLife, shortcuts)
	return all[slices.IndexFunc(all, func(s lifeStage) bool { return s.name == name })]
}

// stagesOf returns the stages of a whole life. That of a server on a volume has only those that concern the volume.
func stagesOf(kind string) (names []string) {
	if bootsFromVolume(kind) {
		return []string{"provide", "create", "reboot", "delete"}
	}
	for _, s := range serverLife {
		names = append(names, s.name)
	}
	return names
}

// wayThrough returns the shortest life that has a stage and ends without a server.
func wayThrough(stage string) (names []string) {
	for s := stage; s != ""; s = stageNamed(s).needs {
		names = slices.Insert(names, 0, s)
	}
	if stageNamed(stage).needs != "" && stage != "delete" {
		names = append(names, "release")
	}
	return names
}

// live takes a new guest through stages. Each one checks the node, the machine and the cloud when it has ended.
func (g *guest) live(stages ...string) error {
	if err := g.equip(); err != nil {
		return fmt.Errorf("%v: %w", g, err)
	}
	return g.pass(stages...)
}

func (g *guest) pass(stages ...string) error {
	for _, name := range stages {
		g.mu.Lock()
		g.stage = name
		g.mu.Unlock()
		if err := stageNamed(name).do(g); err != nil {
			return fmt.Errorf("%v: %s: %w\n%s", g, name, err, g.lastCalls())
		}
	}
	return nil
}

func (g *guest) lastCalls() string {
	var lines []string
	for _, call := range g.cloud.Calls("") {
		if g.guestOf(call) == g {
			lines = append(lines, fmt.Sprintf("%s %d %s %s?%s %.150s", call.Time.Format("04:05.000"), call.Status, call.Method, call.Path, call.Query.Encode(), call.Body))
		}
	}
	return strings.Join(lines[max(len(lines)-12, 0):], "\n")
}

func (g *guest) poll(what string, done func() bool) error {
	if !testwait.Poll(3*patience, done) { // a stopped guest waits for all others, and then for a takeover
		return errors.New("gave up waiting for " + what)
	}
	return nil
}

// request sends a request to the node's owner, or to another conductor once that is dead, and repeats it as Nova does: after a 409
// that is not wanted, a 503 or no answer. It returns whether an earlier try may have had an effect.
func (g *guest) request(token, method, path string, body any, wanted ...int) (doc map[string]any, unsure bool, _ error) {
	var code int
	var err error
	waited := g.poll("an answer", func() bool {
		at := g.owner
		if at == nil || at == g.away.Load() {
			at = g.all[len(g.all)-1]
		}
		code, doc, _, err = g.do(at, method, path, body, map[string]string{"X-Auth-Token": token})
		if err != nil || code == http.StatusServiceUnavailable {
			unsure = true
			return false
		}
		return code != http.StatusConflict || slices.Contains(wanted, code)
	})
	if waited != nil || !slices.Contains(wanted, code) {
		return doc, unsure, errors.Join(fmt.Errorf("%s %s: got %d %v, wanted %v", method, path, code, doc, wanted), err, waited)
	}
	return doc, unsure, nil
}

// call is a request of Nova's about the node.
func (g *guest) call(method, below string, body any, wanted ...int) (map[string]any, error) {
	doc, _, err := g.request(g.nova, method, "/v1/nodes/"+g.id(itsNode)+below, body, wanted...)
	return doc, err
}

// create is an operator's POST. A conflict means that an earlier try has succeeded.
func (g *guest) create(path string, body any) error {
	_, _, err := g.request("", "POST", path, body, http.StatusCreated, http.StatusConflict)
	return err
}

func (g *guest) set(fields map[string]any) error {
	var patch []map[string]any
	for path, value := range fields {
		patch = append(patch, map[string]any{"op": "add", "path": "/" + path, "value": value})
	}
	_, _, err := g.request("", "PATCH", "/v1/nodes/"+g.id(itsNode), patch, http.StatusOK)
	return err
}

// idle waits until nothing is under way, and wants the node in a state and without an error.
func (g *guest) idle(state string) error {
	var doc map[string]any
	err := g.poll("the node to be idle", func() bool {
		time.Sleep(200 * time.Millisecond) // faster polls of hundreds of guests would starve the conductors
		doc, _ = g.call("GET", "?fields=provision_state,target_provision_state,target_power_state,reservation,last_error", nil, http.StatusOK)
		return doc["provision_state"] != nil && (doc["target_provision_state"] == nil || failed(doc)) && doc["target_power_state"] == nil && doc["reservation"] == nil
	})
	if err != nil || doc["provision_state"] != state || doc["last_error"] != nil {
		ledger := g.machines.Look(g.machine)
		return errors.Join(fmt.Errorf("wanted state %s, and found %v; the machine is in state %s (%s)", state, doc, ledger.State, ledger.Note), err)
	}
	return nil
}

// begin requests a flow.
func (g *guest) begin(verb string, more map[string]any) error {
	body := map[string]any{"target": verb}
	maps.Copy(body, more)
	_, unsure, err := g.request("", "PUT", "/v1/nodes/"+g.id(itsNode)+"/states/provision", body, http.StatusAccepted)
	if unsure { // the repetition of an accepted request is refused; the state that the node reaches decides
		return nil
	}
	return err
}

func (g *guest) provision(verb, state string, more map[string]any) error {
	return inTurn(func() error { return g.begin(verb, more) }, func() error { return g.idle(state) })
}

// inTurn runs steps until one fails.
func inTurn(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (g *guest) provide(clean bool) error {
	return inTurn(
		func() error { return g.set(map[string]any{"automated_clean": clean}) },
		func() error { return g.provision("provide", "available", nil) },
		func() error { return g.checkFree(clean) })
}

func (g *guest) spawn() error {
	return inTurn(
		func() error { return g.set(map[string]any{"instance_uuid": g.id(itsInstance)}) },
		func() error { return g.attachVIF(0) },
		g.addTarget,
		func() error { return g.install("active", 0) })
}

func (g *guest) addTarget() error {
	if !bootsFromVolume(g.kind) {
		return nil
	}
	target := map[string]any{"node_uuid": g.id(itsNode), "volume_type": "iscsi", "boot_index": 0, "volume_id": g.id(itsVolume)}
	if g.kind == "cinder" {
		target["properties"] = g.cloud.AttachAsNova(g.id(itsVolume), g.id(itsInstance), g.initiator())
		g.parents.Store(g.cloud.Volume(g.id(itsVolume)).Attachments[0].ID, g.id(itsVolume))
	}
	return g.create("/v1/volume/targets", target)
}

// install names an image by its bare UUID, leaves the old image's checksum in place, validates the node and deploys it.
func (g *guest) install(verb string, image int) error {
	fields := map[string]any{"instance_info/root_gb": "10", "instance_info/swap_mb": "0", "instance_info/display_name": "web", "instance_info/project_id": "demo"}
	if !bootsFromVolume(g.kind) {
		fields["instance_info/image_source"] = g.id(itsImage + image)
	}
	return inTurn(
		func() error { return g.set(fields) },
		g.validate,
		func() error {
			return g.provision(verb, "active", map[string]any{"configdrive": map[string]any{"meta_data": map[string]any{"uuid": g.id(itsInstance)}}})
		},
		func() error {
			disk := g.machines.Look(g.machine).Disk
			if !bootsFromVolume(g.kind) && (disk == nil || disk.Checksum != g.images[image] || !disk.Checked || disk.ConfigDrive == "") {
				return fmt.Errorf("wanted image %d and a config drive on the disk, and found %+v", image, disk)
			}
			return g.checkServer(1)
		})
}

func (g *guest) validate() error {
	doc, err := g.call("GET", "/validate", nil, http.StatusOK)
	for _, kind := range []string{"deploy", "power", "storage"} {
		if result, _ := doc[kind].(map[string]any); err == nil && result["result"] != true {
			return fmt.Errorf("%s is not valid: %v", kind, result)
		}
	}
	return err
}

// attachVIF takes a 409 for success, as Nova does.
func (g *guest) attachVIF(i int) error {
	if g.kind == "noop" {
		return nil
	}
	_, err := g.call("POST", "/vifs", map[string]any{"id": g.id(itsVIF + i)}, http.StatusNoContent, http.StatusConflict)
	return err
}

// detachVIF takes a 400 for success, as Nova does.
func (g *guest) detachVIF(i int) error {
	_, err := g.call("DELETE", "/vifs/"+g.id(itsVIF+i), nil, http.StatusNoContent, http.StatusBadRequest)
	return err
}

func (g *guest) plug(i int) error {
	return inTurn(func() error { return g.attachVIF(i) }, func() error { return g.idle("active") }, func() error { return g.checkServer(i + 1) })
}

func (g *guest) unplug(i int) error {
	return inTurn(func() error { return g.detachVIF(i) }, func() error { return g.idle("active") }, func() error { return g.checkServer(i) })
}

func (g *guest) reboot() error {
	boots := g.machines.Look(g.machine).Boots
	if _, err := g.call("PUT", "/states/power", map[string]any{"target": "rebooting"}, http.StatusAccepted); err != nil {
		return err
	}
	return inTurn(
		func() error { return g.idle("active") },
		func() error {
			return g.poll("a new boot", func() bool { return g.machines.Look(g.machine).Boots > boots })
		},
		func() error { return g.checkServer(1) })
}

func (g *guest) rescue() error {
	return inTurn(
		func() error { return g.provision("rescue", "rescue", map[string]any{"rescue_password": "let me in"}) },
		func() error { return g.checkMachine(agents.Rescue) },
		func() error { return g.checkPorts(1) })
}

func (g *guest) unrescue() error {
	return inTurn(func() error { return g.provision("unrescue", "active", nil) }, func() error { return g.checkServer(1) })
}

func (g *guest) destroy(clean bool) error {
	return inTurn(
		func() error { return g.set(map[string]any{"automated_clean": clean}) },
		func() error { return g.provision("deleted", "available", nil) },
		func() error { return g.checkFree(clean) }, // before Nova's own detaching could repair anything
		func() error { return g.detachVIF(0) })
}

func (g *guest) checkMachine(state agents.State) error {
	var ledger agents.Ledger
	if !testwait.Poll(patience, func() bool { ledger = g.machines.Look(g.machine); return ledger.State == state }) {
		return fmt.Errorf("wanted the machine in state %s, and found %s (%s)", state, ledger.State, ledger.Note)
	}
	return nil
}

// checkServer wants a running server with so many VIFs.
func (g *guest) checkServer(vifs int) error {
	if g.kind == "noop" {
		return g.checkMachine(agents.System)
	}
	return inTurn(func() error { return g.checkMachine(agents.System) }, func() error { return g.checkPorts(vifs) }, func() error { return g.checkVolume(1) })
}

// checkFree wants a machine of which nothing is left in the cloud.
func (g *guest) checkFree(erased bool) error {
	if disk := g.machines.Look(g.machine).Disk; erased && (disk == nil || disk.Erased == "" || disk.Image != "") {
		return fmt.Errorf("wanted an erased disk, and found %+v", disk)
	}
	for card := range 2 {
		if in := g.cloud.Switch().Network(g.switchPort(card)); in != "" {
			return fmt.Errorf("wanted the switch port of card %d in no network, and found it in %s", card, in)
		}
	}
	return inTurn(func() error { return g.checkPorts(0) }, func() error { return g.checkVolume(0) })
}

// checkPorts wants so many VIFs recorded and bound. The other VIFs must be unbound, and the guest's networks must have no further ports.
func (g *guest) checkPorts(vifs int) error {
	want := []string{"VIF 0 on card 0", "VIF 1 on card 1"}[:vifs]
	g.releaseLate()
	var found []string
	for _, p := range g.cloud.Ports(func(p simcloud.Port) bool { return strings.HasPrefix(p.NetworkID, g.id(0)[:9]) }) {
		name, vif := "a port in "+p.NetworkID, slices.Index([]string{g.id(itsVIF), g.id(itsVIF + 1)}, p.ID)
		if vif >= 0 {
			name = fmt.Sprint("VIF ", vif)
		}
		switch card := slices.Index([]string{g.mac(0), g.mac(1)}, p.MAC); {
		case p.Host == g.id(itsNode) && p.Bound():
			found = append(found, fmt.Sprint(name, " on card ", card))
		case vif >= vifs && card >= 0: // the next port for this card would be refused
			found = append(found, name+" with the card's address")
		case vif < 0 || p.Host != "":
			found = append(found, name+" without a binding")
		}
	}
	doc, err := g.call("GET", "/vifs", nil, http.StatusOK)
	if recorded, _ := doc["vifs"].([]any); err == nil && (!slices.Equal(found, want) || len(recorded) != vifs) {
		return fmt.Errorf("wanted %q and %d recorded VIFs, and found %q and %v", want, vifs, found, recorded)
	}
	return err
}

func (g *guest) checkVolume(attachments int) error {
	if !bootsFromVolume(g.kind) {
		return nil
	}
	volume := g.cloud.Volume(g.id(itsVolume))
	if status := []string{"available", "in-use"}[attachments]; len(volume.Attachments) != attachments || len(volume.Connections) != attachments || volume.Status != status || volume.Attached > 1 {
		return fmt.Errorf("wanted a volume that is %s with %d attachments and connections, and was attached at most once, and found %+v", status, attachments, volume)
	}
	if hooked := g.machines.Look(g.machine).Volumes; len(hooked) != attachments {
		return fmt.Errorf("wanted the machine to run from %d volumes, and found %+v", attachments, hooked)
	}
	return nil
}
