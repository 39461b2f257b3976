// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
)

// step is a step that the agent has.
type step struct {
	iface, name string
	kinds       string // where it is offered: c, d and s for clean, deploy and service
	priority    int    // in cleaning; 0 elsewhere
	reboot      bool   // reboot_requested
	abortable   bool
	args        map[string]argument
	unlisted    []string // arguments that it takes but does not report
	do          func(*process, fields) (any, *failure)
}

type argument struct {
	Description string `json:"description"`
	Required    bool   `json:"required"`
}

const (
	manager          = "GenericHardwareManager"
	upgradedManagers = "2.0" // their version after the fault Upgraded
)

// steps are those of a stock agent that have a visible effect here, and four examples of a site's own.
var steps = []step{
	{iface: "deploy", name: "erase_devices", kinds: "c", priority: 10, abortable: true, do: erase("erase_devices")},
	{iface: "deploy", name: "erase_devices_metadata", kinds: "cd", priority: 99, abortable: true, do: erase("erase_devices_metadata")},
	{iface: "deploy", name: "erase_devices_express", kinds: "c", abortable: true, do: erase("erase_devices_express")},
	{iface: "deploy", name: "erase_pstore", kinds: "c", abortable: true, do: clearFirmware("pstore")},
	{iface: "deploy", name: "clean_uefi_nvram", kinds: "cd", abortable: true, do: clearFirmware("boot entries"), args: map[string]argument{"match_patterns": {"Entries to delete.", false}}},
	{iface: "deploy", name: "burnin_cpu", kinds: "cs", abortable: true, do: nothing},
	{iface: "deploy", name: "burnin_disk", kinds: "c", abortable: true, do: burnInDrives},
	{iface: "deploy", name: "burnin_memory", kinds: "cs", abortable: true, do: nothing},
	{iface: "deploy", name: "write_image", kinds: "ds", do: writeImageStep, unlisted: []string{"image_info", "configdrive"}},
	{iface: "deploy", name: "execute_bootc_install", kinds: "ds", do: installContainer, unlisted: []string{"image_source", "configdrive", "oci_pull_secret"}},
	{iface: "deploy", name: "inject_files", kinds: "ds", do: injectFiles, args: map[string]argument{
		"files": {"Files to inject.", true}, "verify_ca": {"Whether to verify TLS certificates.", false},
	}},
	{iface: "raid", name: "create_configuration", kinds: "cs", do: applyRAID("target_raid_config")},
	{iface: "raid", name: "delete_configuration", kinds: "cs", do: applyRAID("")},
	{iface: "raid", name: "apply_configuration", kinds: "ds", do: applyRAID("raid_config"), args: map[string]argument{
		"raid_config": {"The RAID configuration to apply.", true}, "delete_existing": {"Whether to delete the existing one first.", false},
	}},
	{iface: "deploy", name: "example_sleep", kinds: "cds", abortable: true, do: sleep, args: map[string]argument{"seconds": {"How long.", false}}},
	{iface: "deploy", name: "example_install", kinds: "d", do: installCustom},
	{iface: "deploy", name: "example_fail", kinds: "cds", do: func(*process, fields) (any, *failure) {
		return nil, &failure{"CleaningError", 500, "Clean step failed", "asked to fail"}
	}},
	{iface: "deploy", name: "example_reboot", kinds: "cds", reboot: true, do: func(*process, fields) (any, *failure) { return "wants a reboot", nil }},
}

// offer answers get_TYPE_steps.
func offer(kind string) func(*process, fields) (any, *failure) {
	type offered struct {
		Step      string              `json:"step"`
		Priority  int                 `json:"priority"`
		Interface string              `json:"interface"`
		Reboot    bool                `json:"reboot_requested"`
		Abortable bool                `json:"abortable,omitempty"`
		Args      map[string]argument `json:"argsinfo,omitempty"`
	}
	return func(p *process, _ fields) (any, *failure) {
		p.m.mu.Lock()
		defer p.m.mu.Unlock()
		list := []offered{}
		for _, s := range steps {
			if !s.in(kind) {
				continue
			}
			o := offered{s.name, 0, s.iface, s.reboot, s.abortable, s.args}
			if kind == "clean" {
				o.Priority = s.priority
			}
			if kind == "clean" && s.name == "erase_pstore" && p.managers == upgradedManagers {
				o.Priority = 5
			}
			list = append(list, o)
		}
		was := p.managers
		if p.m.harm(Versions) {
			p.managers = "1.1"
		}
		return map[string]any{kind + "_steps": map[string]any{manager: list}, "hardware_manager_version": versions(was)}, nil
	}
}

// versions lists the hardware managers. The upgraded ramdisk has one of the site's own, whose version is a number.
func versions(v string) map[string]any {
	all := map[string]any{"generic_hardware_manager": v}
	if v == upgradedManagers {
		all["site_hardware_manager"] = 1.0
	}
	return all
}

func (s step) in(kind string) bool {
	return strings.ContainsRune(s.kinds, rune(kind[0]))
}

const versionMismatch = "VersionMismatch"

// execute answers execute_TYPE_step.
func execute(kind string) func(*process, fields) (any, *failure) {
	return func(p *process, f fields) (any, *failure) {
		var told map[string]any
		if v := f[kind+"_version"]; json.Unmarshal(v, &told) == nil && told != nil && !reflect.DeepEqual(told, versions(p.managers)) {
			return nil, &failure{versionMismatch, 409, "Hardware managers version mismatch, reload agent with correct version", fmt.Sprintf(
				"Current versions: {'generic_hardware_manager': '%s'}, versions used by ironic: {'generic_hardware_manager': '%v'}", p.managers, told["generic_hardware_manager"])}
		}
		if !p.survives() {
			return nil, nil
		}
		at := named(f)
		var args struct{ Args fields }
		_ = json.Unmarshal(f["step"], &args) // wantStep has read it
		for _, s := range steps {
			if s.iface != at.Interface || s.name != at.Step || !s.in(kind) {
				continue
			}
			for name, a := range s.args {
				if a.Required && args.Args[name] == nil {
					return nil, stepFailure(kind, "argument "+name+" is missing")
				}
			}
			for name := range args.Args {
				if _, listed := s.args[name]; !listed && !slices.Contains(s.unlisted, name) {
					return nil, stepFailure(kind, "TypeError: "+s.name+" takes no argument "+name)
				}
			}
			if args.Args == nil {
				args.Args = fields{}
			}
			args.Args["node"] = f["node"]
			result, err := s.do(p, args.Args)
			if err != nil {
				return nil, err
			}
			p.poison()
			return map[string]any{kind + "_result": result, kind + "_step": f["step"]}, nil
		}
		return nil, stepFailure(kind, fmt.Sprintf("Error performing %s step %s: No HardwareManager found to handle method: Could not find method: %s", kind, at.Step, at.Step))
	}
}

func stepFailure(kind, details string) *failure {
	return map[string]*failure{
		"clean":   {"CleaningError", 500, "Clean step failed", details},
		"deploy":  {"DeploymentError", 500, "Deploy step failed", details},
		"service": {"ServicingError", 500, "Service step failed", details},
	}[kind]
}

// survives counts the machine's steps; false = its agent has just ended, by one of its faults.
func (p *process) survives() bool {
	m := p.m
	m.mu.Lock()
	if m.agent != p {
		m.mu.Unlock()
		return false
	}
	m.steps++
	turn := 1 + int(uint64(m.farm.cfg.Seed)+uint64(m.index))%3
	switch {
	case m.steps == turn && m.harm(Dies), m.steps == 2 && m.harm(Upgraded):
		m.endAgent()
		life := m.life
		m.mu.Unlock()
		m.run(life, p.params)
		return false
	case m.steps == turn && m.harm(Hangs):
		m.endAgent()
		m.state, m.note = Lost, "it hangs"
		m.mu.Unlock()
		return false
	case m.steps == turn && m.harm(Reboots):
		m.mu.Unlock()
		m.farm.fleet.BMC(m.index).Restart()
		return false
	}
	m.mu.Unlock()
	return true
}

// poison breaks the agent's command lists, if it has that fault.
func (p *process) poison() {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if p.m.harm(Poisoned) {
		p.poisoned = true
	}
}

func nothing(*process, fields) (any, *failure) { return nil, nil }

// clearFirmware is a step that deletes something from the firmware's own storage.
func clearFirmware(what string) func(*process, fields) (any, *failure) {
	return func(p *process, _ fields) (any, *failure) {
		p.m.report(sim.SettingsChanged, what)
		return nil, nil
	}
}

func sleep(p *process, f fields) (any, *failure) {
	seconds := 1.0
	_ = json.Unmarshal(f["seconds"], &seconds) // else the default
	ctxtime.Sleep(p.ctx, p.m.farm.cfg.pause(time.Duration(seconds*float64(time.Second))))
	return "slept", nil
}
