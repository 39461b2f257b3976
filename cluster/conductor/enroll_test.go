// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// partID returns UUIDs that sort against the order of the parts.
func partID(machine, part int) string {
	return fmt.Sprintf("00000000-0000-4000-8000-%06x%06x", machine, 0xffffff-part)
}

func partMAC(machine, part int) string {
	return fmt.Sprintf("52:54:00:%02x:%02x:%02x", machine, part>>8, part&255)
}

func arriving(machine, ports int) wire.Arrival {
	a := wire.Arrival{UUID: partID(machine, 0), Node: map[string]any{"name": fmt.Sprint("m", machine), "driver": "fake-hardware"}}
	for i := range ports {
		a.Ports = append(a.Ports, map[string]any{"uuid": partID(machine, i), "address": partMAC(machine, i)})
	}
	return a
}

// arrivingFromIronic has a bond of all ports, a connector and two targets. It stays in enroll, so nothing else writes its records.
func arrivingFromIronic(machine, ports int) wire.Arrival {
	a := arriving(machine, ports)
	a.Manage = true
	a.Ironic = &wire.InIronic{
		State: node.Enroll, Goal: node.Enroll,
		Portgroups: []map[string]any{{"uuid": a.UUID, "name": fmt.Sprint("bond", machine)}},
		Connectors: []map[string]any{{"type": "iqn", "connector_id": fmt.Sprint("iqn", machine)}},
	}
	for i := range 2 {
		a.Ironic.Targets = append(a.Ironic.Targets, map[string]any{"volume_type": "iscsi", "volume_id": "v", "boot_index": i})
	}
	for _, port := range a.Ports {
		port["portgroup_uuid"] = a.UUID
	}
	return a
}

func arrive(t *testing.T, c *Conductor, a wire.Arrival) (outcome wire.Arrived) {
	t.Helper()
	body, err := json.Marshal(a)
	require.NoError(t, err)

	status, text := ask(t, c, "POST", "/v1/x/enroll/machine", string(body))
	require.Equal(t, 200, status, text)
	require.NoError(t, json.Unmarshal([]byte(text), &outcome))
	return outcome
}

// revisionsAt returns the revision of each record, apart from those in which conductors keep their own state.
func revisionsAt(t *testing.T, c *Conductor) map[persistence.Key]node.Rev {
	t.Helper()
	_, err := c.store.ReadIndex(t.Context())
	require.NoError(t, err)

	all := map[persistence.Key]node.Rev{}
	for _, kind := range persistence.Kinds() {
		if kind == persistence.KindCursor || kind == persistence.KindConductor || kind == persistence.KindSetting {
			continue
		}
		c.store.Scan(kind, "", func(r persistence.Record) bool {
			all[r.Key] = r.Rev
			return true
		})
	}
	return all
}

// requireOneCommit checks that a node has so many parts, and that its own commit has created them.
func requireOneCommit(t *testing.T, c *Conductor, id string, parts int) {
	t.Helper()
	n, found := c.store.Node(id)
	require.True(t, found)

	var created []node.Rev
	for _, kind := range persistence.OfNodes() {
		for _, r := range c.store.Owned(kind, id) {
			created = append(created, r.Created)
		}
	}
	require.Equal(t, slices.Repeat([]node.Rev{n.Created}, parts), created)
}

// flaw is a value for which a machine is refused.
type flaw struct {
	in      map[string]any
	key     string
	value   any
	refusal string
}

// flawsOf returns the ways to spoil an arrival. port is not the first one, and machine 0 is enrolled.
func flawsOf(a wire.Arrival, port map[string]any) []flaw {
	flaws := []flaw{
		{a.Node, "name", "m0", "A node with name"},
		{port, "address", a.Ports[0]["address"], "A port with MAC"},
		{port, "address", partMAC(0, 0), "A port with MAC"},
		{port, "uuid", a.Ports[0]["uuid"], "A port with UUID"},
		{port, "uuid", partID(0, 0), "A port with UUID"},
		{port, "portgroup_uuid", partID(0, 0), "wanted one of node"},
	}
	if a.Ironic == nil {
		return flaws
	}
	return append(flaws,
		flaw{port, "physical_network", "other", "cannot be in port group"},
		flaw{a.Ironic.Portgroups[0], "standalone_ports_supported", false, "standalone ports"},
		flaw{a.Ironic.Portgroups[0], "name", "bond0", "A portgroup with name"},
		flaw{a.Ironic.Connectors[0], "connector_id", "iqn0", "A volume connector with"},
		flaw{a.Ironic.Targets[1], "boot_index", 0, "boot index 0"},
	)
}

func TestARefusedNewMachineLeavesEveryRecordUnchanged(t *testing.T) { // F6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		c := start(t, settings(t))
		require.Empty(t, arrive(t, c, arrivingFromIronic(0, 1)).Error)

		for seed := 1; seed <= 20; seed++ {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			parts := 2 + random.IntN(6)
			a := arriving(seed, parts)
			if random.IntN(2) == 0 {
				a = arrivingFromIronic(seed, parts)
				parts += 4
			}

			before := revisionsAt(t, c)
			for _, f := range flawsOf(a, a.Ports[1+random.IntN(len(a.Ports)-1)]) {
				sound := maps.Clone(f.in)
				f.in[f.key] = f.value
				a.DryRun = random.IntN(3) == 0
				require.Contains(t, arrive(t, c, a).Error, f.refusal, "seed %d", seed)
				require.Equal(t, before, revisionsAt(t, c), "seed %d: %s", seed, f.refusal)

				clear(f.in)
				maps.Copy(f.in, sound)
			}

			a.DryRun = true
			require.Empty(t, arrive(t, c, a).Error, "seed %d", seed)
			require.Equal(t, before, revisionsAt(t, c), "seed %d", seed)

			a.DryRun = false
			require.Empty(t, arrive(t, c, a).Error, "seed %d", seed)
			requireOneCommit(t, c, a.UUID, parts)
		}
	})
}

func TestThePortsOfOneCommitKeepTheirOrder(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		c := start(t, settings(t))
		require.Empty(t, arrive(t, c, arriving(1, 4)).Error)
		status, text := ask(t, c, "PATCH", "/v1/ports/"+partID(1, 1), `[{"op":"add","path":"/extra/a","value":1}]`)
		require.Equal(t, 200, status, text)

		for path, order := range map[string][]int{
			"/v1/ports?limit=1":               {0, 1, 2, 3},
			"/v1/nodes/m1/ports?limit=1":      {0, 1, 2, 3},
			"/v1/ports?limit=1&sort_dir=desc": {3, 2, 1, 0},
		} {
			marker := ""
			for _, i := range order {
				_, page := ask(t, c, "GET", path+marker, "")
				assert.Contains(t, page, partMAC(1, i), path)
				marker = "&marker=" + partID(1, i)
			}
			_, page := ask(t, c, "GET", path+marker, "")
			assert.JSONEq(t, `{"ports":[]}`, page, path)
		}
	})
}

func TestAMachineIsEnrolledThroughAnotherConductor(t *testing.T) { // F6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		cs := several(t, 2, nil)
		agree(t, cs...)
		const tooManyForOneEntry = 400
		for machine, ports := range []int{3, tooManyForOneEntry} {
			a := arrivingFromIronic(machine, ports)
			asked := cs[0]
			if asked.placement.Mine(&node.Node{UUID: a.UUID, Driver: "fake-hardware"}) {
				asked = cs[1]
			}

			before := revisionsAt(t, asked)
			a.Ironic.Targets[1]["boot_index"] = 0
			require.Contains(t, arrive(t, asked, a).Error, "boot index 0")
			require.Equal(t, before, revisionsAt(t, asked))

			a.Ironic.Targets[1]["boot_index"] = 1
			require.Empty(t, arrive(t, asked, a).Error)
			require.Len(t, asked.store.Owned(persistence.KindPort, a.UUID), ports)
			if ports < tooManyForOneEntry {
				requireOneCommit(t, asked, a.UUID, ports+4)
			}

			n, _ := asked.store.Node(a.UUID)
			assert.NotContains(t, []string{"", asked.cfg.Name}, n.Owner.Name)
			_, timeline := ask(t, asked, "GET", "/v1/x/nodes/"+a.UUID+"/timeline", "")
			assert.Contains(t, timeline, "CreateNode")
		}
	})
}
