// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"slices"

	"ferrite/internal/text/plantext"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// imageBytes bounds the address of an image.
const imageBytes = 300

// addDeployment notes what a flow installs.
func (l *Loss) addDeployment(n *node.Node, f *flowplan.Flow, m Machine) {
	l.deploys = true
	l.installer = slices.Contains(f.Uses, node.UseInstaller)
	if !slices.Contains(f.Uses, node.UseImage) {
		if len(f.OnDisks) == 0 {
			l.warn("Deploy interface %q writes no image to a disk.", clip(n.Interfaces["deploy"], valueBytes))
		}
		return
	}

	name := node.Text(n.InstanceInfo["image_name"])
	source := node.Text(n.InstanceInfo[node.ImageSource])
	if name != "" && m.ImageURLs[name] == source { // the name stays on the node when either address changes
		source = name
	}
	l.Image = clip(redact.URLs(source), imageBytes)
}

// Word gives the plan its sentences. target is that of the request, as in a job.
func (p *Plan) Word(target string, dryRun bool) {
	groups := make([]plantext.Group, len(p.Groups))
	for k, g := range p.Groups {
		groups[k] = plantext.Group{
			Nodes: g.Nodes, Count: g.Count, Refused: g.Refusal != "", Unchanged: g.Unchanged, Starts: g.Starts,
			InUse: g.InUse, Lost: g.Lost, StopsSystem: g.StopsSystem, DestroysData: g.DestroysData,
			ErasesUnknownDisks: g.ErasesUnknownDisks, Firmware: g.Firmware, Image: g.Image, Installer: g.installer, Resets: g.resets,
		}
		for _, d := range g.Disks {
			groups[k].Disks = append(groups[k].Disks, plantext.Disk{Name: d.Name, Fate: string(d.Fate)})
		}
	}

	p.Text = plantext.Request{
		DryRun:   dryRun,
		Restarts: node.PowerState(target).IsReboot(),
		Rebuilds: slices.ContainsFunc(p.Groups, func(g *Group) bool { return g.deploys }),
	}.Text(groups)

	asks := slices.ContainsFunc(p.Notices, func(n SharedNotice) bool { return n.Asks })
	if asks && len(p.Text.Losses) == 0 { // "nothing is lost" would belittle the only reason for the question
		p.Text.Spared = nil
	}
}
