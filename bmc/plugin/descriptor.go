// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/pace"
)

// Interface is the power and management interface of all programs.
const Interface = pace.Programs

const (
	keyAddress  = "plugin_address"
	keyPort     = "plugin_port"
	keySystem   = "plugin_system"
	keyUsername = "plugin_username"
	keyPassword = "plugin_password"
)

var keys = []string{keyAddress, keyPort, keySystem, keyUsername, keyPassword}

var skills = node.Skills{
	Kinds: []string{"power", "management"}, Protocol: Interface, Program: true,
	Reach: node.Reach{
		Address: keyAddress, Port: keyPort, DefaultPort: "0", System: keySystem, Login: keys,
		Keys: map[string]string{
			keyAddress:  "Host name or IP address of the device that switches the machine. Required.",
			keyPort:     "Port of the device. Optional.",
			keySystem:   "Which of the device's machines this is, such as the number of an outlet. Optional.",
			keyUsername: "User of the device. Optional.",
			keyPassword: "Password, token or other secret of the device. Optional.",
		},
		Check: validate,
	},
}

var typeName = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,31}$`)

// Installed reports whether a folder has a program for a hardware type.
func Installed(dir, name string) bool {
	if dir == "" || !typeName.MatchString(name) {
		return false
	}
	file, err := os.Stat(filepath.Join(dir, name))
	return err == nil && file.Mode().IsRegular() && file.Mode()&0o111 != 0
}

// Type returns the hardware type of a program.
func Type(name string) node.HardwareType {
	return bmc.HardwareType(name, map[string][]string{"power": {Interface}, "management": {Interface, "noop"}})
}

// Describe declares the driver, with the named programs of a folder.
func Describe(dir string, names []string) bmc.Descriptor {
	d := driver{}
	var types []node.HardwareType
	for _, name := range names {
		d[name] = newProgram(dir, name)
		types = append(types, Type(name))
	}
	interfaces := []bmc.Interface{{Name: Interface, Skills: &skills, New: d.parts}}
	return bmc.Descriptor{Types: types, Interfaces: interfaces, Start: d.start, Metrics: d.metrics}
}

func (d driver) parts() *bmc.Driver {
	return &bmc.Driver{
		Caps: bmc.Capabilities{
			PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting}, PowerSync: true,
			BootDevices: bootDevices, Retry: time.Minute, Finish: callTime, Queues: true,
		},
		Skills: &skills, Power: d, Boot: d, Poller: d, Validate: validate, Locate: d.locate, Properties: skills.Reach.Keys,
		ListsOutlets: func(n *node.Node) bool { return d[n.Driver] != nil && d[n.Driver].lists.Load() },
	}
}

func (d driver) start(h bmc.Host) error {
	for name, p := range d {
		p.log = h.Logger.With("driver", name)
		p.setDown(errStarting)
		h.Go("driver "+name, func(ctx context.Context) error {
			p.supervise(ctx)
			return nil
		})
	}
	return nil
}

func (d driver) metrics() (all []bmc.Metric) {
	for name, p := range d {
		labels := map[string]string{"driver": name}
		up := bmc.Metric{Name: "conductor_driver_up", Help: "1 while a program of drivers_dir runs.", Labels: labels}
		if s := p.status.Load(); s != nil && s.process != nil {
			up.Value = 1
		}
		all = append(all, up, bmc.Metric{
			Name: "conductor_driver_failures_total", Value: float64(p.failures.Load()), Labels: labels,
			Help: "Times that a program of drivers_dir has ended, hung or broken the protocol.",
		})
	}
	return all
}
