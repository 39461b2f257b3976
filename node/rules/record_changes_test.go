// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func withRootDisk(n *node.Node, verb string) node.SetProvision {
	want := n.Clone()
	want.InstanceInfo = node.With(n.InstanceInfo, "root_device", any(map[string]any{"name": "/dev/sdb"}))
	return node.SetProvision{Verb: verb, Changes: &node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"instance_info"}}}
}

func TestChangesAreStoredExactlyIfTheirFlowBegins(t *testing.T) {
	circumstances := []func(*node.Node, *node.SetProvision){
		func(n *node.Node, _ *node.SetProvision) { n.Protected = true },
		func(n *node.Node, _ *node.SetProvision) { n.Maintenance = true },
		func(n *node.Node, _ *node.SetProvision) { n.Reinstalls = n.ProvisionState == node.DeployFailed },
		func(n *node.Node, _ *node.SetProvision) { n.Outer++ },
		func(_ *node.Node, m *node.SetProvision) { m.Failure = "the file is missing" },
		func(_ *node.Node, m *node.SetProvision) { m.FailFlow = true },
	}

	outcomes := map[string]int{}
	for _, state := range node.States() {
		r := installed(t, state)
		for _, verb := range []string{"active", "rebuild"} {
			for chosen := range 1 << len(circumstances) {
				n, m := r.n.Clone(), withRootDisk(r.n, verb)
				for k, apply := range circumstances {
					if chosen>>k&1 == 1 {
						apply(n, &m)
					}
				}

				d, err := Step(r.env, n, m)
				which := fmt.Sprintf("%s in %s with %b", verb, state, chosen)
				require.NotContains(t, n.InstanceInfo, "root_device", which)
				switch {
				case err != nil:
					outcomes["refused"]++
					require.Equal(t, node.Decision{Notices: d.Notices}, d, which)
				case d.Node.Intent == nil:
					outcomes["failed"]++
					require.Equal(t, n.InstanceInfo, d.Node.InstanceInfo, which)
				default:
					outcomes["begun"]++
					require.Contains(t, d.Node.InstanceInfo, "root_device", which)
				}
			}
		}
	}
	require.Len(t, outcomes, 3)
}

func TestChangesAreAnnouncedBeforeTheirFlow(t *testing.T) {
	r := installed(t, node.Active)
	d, err := Step(r.env, r.n, withRootDisk(r.n, "rebuild"))
	require.NoError(t, err)

	var told []string
	for _, x := range d.Notices[:3] {
		told = append(told, fmt.Sprintf("%s.%s %s", x.Action, x.Status, x.Node.ProvisionState))
	}
	require.Equal(t, []string{"update.start active", "update.end active", "provision_set.start deploying"}, told)
}

func TestARebuildThatWroteNothingTakesItsRootDiskBack(t *testing.T) { // D3
	boot, chosen := map[string]any{"serial": "BOOT"}, map[string]any{"name": "/dev/sdb"}
	for name, c := range map[string]struct {
		recorded, written bool
		former, want      any
	}{
		"recorded":   {recorded: true},
		"hinted":     {former: boot, want: boot},
		"written":    {recorded: true, written: true, former: boot, want: chosen},
		"no history": {want: chosen},
	} {
		r := installed(t, node.Active)
		record := func(n *node.Node, disk map[string]any) {
			deployed := node.WrittenDisk{Identity: disk, Hints: disk}.AddTo(nil, n)
			n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.DeployedKey, deployed)
		}
		if c.former != nil {
			r.n.InstanceInfo["root_device"] = c.former
		}
		if c.recorded {
			record(r.n, boot)
		}

		d, err := Step(r.env, r.n, withRootDisk(r.n, "rebuild"))
		require.NoError(t, err)
		require.Equal(t, chosen, d.Node.InstanceInfo["root_device"], name)
		if c.written {
			record(d.Node, chosen)
		}

		s := &step{env: r.env, old: d.Node, n: d.Node.Clone()}
		require.NoError(t, s.event("fail", false, ""))
		require.Equal(t, c.want, s.n.InstanceInfo["root_device"], name)
		require.NotContains(t, fmt.Sprint(s.n.DriverInternalInfo), formerHintsKey, name)
	}
}
