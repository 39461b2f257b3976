// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// nodeResult is one node's outcome in machine-readable output.
type nodeResult struct {
	Node  string `json:"node"`
	OK    bool   `json:"ok"`
	End   string `json:"end,omitempty" yaml:",omitempty"`
	Error string `json:"error,omitempty" yaml:",omitempty"`

	cmdutil.Cause `yaml:",inline"`

	LeftOut bool `json:"left_out,omitempty" yaml:"left_out,omitempty"`

	Hostname  string   `json:"hostname,omitempty" yaml:",omitempty"`
	RootDisk  string   `json:"root_disk,omitempty" yaml:"root_disk,omitempty"`
	Addresses []string `json:"addresses,omitempty" yaml:",omitempty"`
	Connect   string   `json:"connect,omitempty" yaml:",omitempty"`
}

// withDeployment adds what is known of the node's new instance.
func (m *Runner) withDeployment(r nodeResult) nodeResult {
	if m.Deployed == nil {
		return r
	}

	if d := m.Deployed(r.Node); d != nil {
		r.Hostname = d.Hostname
		r.RootDisk = d.RootDisk
		r.Addresses = d.Addresses
		r.Connect = d.Connect
	}
	return r
}

// print writes the outcomes in the requested format. Machine-readable output keeps the order in which the nodes were named.
func (m *Runner) print(c *cobra.Command, names []string, o *outcomes) error {
	if m.Output == "table" {
		m.printEnds(c, o.ends)
		return nil
	}
	of := make(map[string]nodeResult, len(names))
	for end, who := range o.ends {
		text, failed := strings.CutPrefix(end, failure)
		for _, name := range who {
			e := nodeResult{Node: name, OK: !failed, End: text}
			if failed {
				e.End, e.Error = "", text
				e.Cause = o.causeOf(name)
			}
			of[name] = e
		}
	}
	all := make([]nodeResult, len(names))
	for i, name := range names {
		all[i] = m.withDeployment(of[name])
	}
	return ui.Encode(c.OutOrStdout(), append(all, m.leftOut...), m.Output)
}
