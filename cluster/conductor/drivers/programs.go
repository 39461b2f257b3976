// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivers

import (
	"slices"

	"ferrite/bmc/plugin"
	"ferrite/node"
)

// EnablePrograms adds the programs of ProgramDir that the policy's HardwareTypes name to both the Config and the
// policy. A program never replaces a built-in type.
func (c *Config) EnablePrograms(p *node.Policy) {
	for _, name := range p.HardwareTypes {
		if _, known := p.Types.Find(name); !known && plugin.Installed(c.ProgramDir, name) {
			c.Programs = append(c.Programs, name)
			p.Types = append(p.Types, plugin.Type(name))
		}
	}
	for _, kind := range []string{"power", "management"} {
		if len(c.Programs) > 0 && !slices.Contains(p.Enabled[kind], plugin.Interface) {
			p.Enabled[kind] = append(slices.Clip(p.Enabled[kind]), plugin.Interface)
		}
	}
}

// ProgramType returns the hardware type that a program of that name would be.
func ProgramType(name string) node.HardwareType { return plugin.Type(name) }
