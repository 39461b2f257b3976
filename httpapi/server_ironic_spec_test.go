// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// nodeConditions are the words that may follow the provision state in a row.
var nodeConditions = map[string]func(*node.Node){
	"maintenance": func(n *node.Node) { n.Maintenance, n.MaintenanceReason, n.Fault = true, "why", node.FaultPower },
	"protected":   func(n *node.Node) { n.Protected, n.ProtectedReason = true, "why" },
	"retired":     func(n *node.Node) { n.Retired, n.RetiredReason = true, "why" },
	"instance":    func(n *node.Node) { n.InstanceUUID = sampleGroup },
	"allocated":   func(n *node.Node) { n.InstanceUUID, n.AllocationUUID = sampleGroup, sampleGroup },
	"target":      func(n *node.Node) { n.TargetProvisionState = node.Active },
	"on":          func(n *node.Node) { n.PowerState = node.PowerOn },
	"always on":   func(n *node.Node) { n.PowerState, n.DisablePowerOff = node.PowerOn, true },
	"locked": func(n *node.Node) {
		n.Intent = &node.Intent{ID: sampleEvent, Verb: "set power", Owner: node.Owner{Name: "cond-a", Incarnation: 1}}
	},
	"bare": func(n *node.Node) {
		n.Interfaces = map[string]string{"power": "fake", "inspect": "no-inspect", "rescue": "no-rescue"}
	},
	"50 traits": func(n *node.Node) {
		n.Traits = nil
		for i := range 50 {
			n.Traits = append(n.Traits, fmt.Sprint("CUSTOM_", i))
		}
	},
}

// specWorld is a scenario whose node is reset for each row.
type specWorld struct {
	*world
	original *node.Node
}

func newSpecWorld(t *testing.T) specWorld {
	t.Helper()
	w := scenario(t, node.Manageable)
	n, _ := w.store.Node(sampleNode)
	return specWorld{w, n}
}

// check puts the node into a condition such as "active, protected" and calls expect. A refusal must not change the node.
func (s specWorld) check(t *testing.T, condition, version, request, want string) {
	t.Helper()
	t.Run(condition, func(t *testing.T) {
		w, n, words := s.at(version), s.original.Clone(), strings.Split(condition, ", ")
		w.t, n.ProvisionState = t, node.State(words[0])
		for _, word := range words[1:] {
			require.Contains(t, nodeConditions, word)
			nodeConditions[word](n)
		}
		w.rewrite(n)
		before, _ := w.store.Node(sampleNode)
		w.expect(request, want)
		if after, _ := w.store.Node(sampleNode); want[0] != '2' {
			assert.Same(t, before, after, "%s changed the node", request)
		}
	})
}

func TestSpecErrorRows(t *testing.T) {
	t.Parallel()
	w := newSpecWorld(t)
	for _, row := range tableRows(t, "testdata/errors.txt") {
		w.check(t, row[0], row[1], row[2], row[3])
	}
}

func TestSpecFurtherMicroversionChanges(t *testing.T) {
	t.Parallel()
	w := newSpecWorld(t)
	for _, row := range tableRows(t, "testdata/microversions-further.txt") {
		minor, err := strconv.Atoi(strings.TrimPrefix(row[0], "1."))
		require.NoError(t, err)
		row = append(row, "manageable")
		w.check(t, row[4], wire.VersionString(minor-1), row[1], row[2])
		w.check(t, row[4], row[0], row[1], row[3])
	}
}

// specFSM is the part of spec fsm.json that says which state allows which request.
type specFSM struct {
	States map[string]struct {
		Unstable bool
		Patch    bool `json:"patch_allowed_while_target_set"`
	}
	Verbs []struct {
		Target string
		From   []string
	}
	Lists struct {
		Delete []string `json:"delete_allowed_states"`
		Lookup []string `json:"lookup_allowed"`
	}
}

func readSpecFSM(t *testing.T) (fsm specFSM) {
	t.Helper()
	text, err := os.ReadFile("../test/ironic/fsm.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &fsm))
	require.NotEmpty(t, fsm.States)
	require.Len(t, fsm.Verbs, len(node.Verbs()))
	return fsm
}

// Spec api-rules.md section 6.
func TestSpecEveryVerbInEveryState(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	const steps = `_steps":[{"interface":"bios","step":"factory_reset"}]`
	arguments := map[string]string{"clean": `,"clean` + steps, "service": `,"service` + steps, "rescue": `,"rescue_password":"x"`}
	w, fsm := newSpecWorld(t), readSpecFSM(t)
	for _, verb := range fsm.Verbs {
		request := `PUT nodes/n1/states/provision {"target":"` + verb.Target + `"` + arguments[verb.Target] + `}`
		for state := range fsm.States {
			want := "400 can not be performed"
			if slices.Contains(verb.From, state) {
				want = "202 /v1/nodes/n1/states"
			}
			w.check(t, state, "1.115", request, want)
		}
	}
}

// Spec api-rules.md section 5 row 6, and the endpoints that depend on the provision state.
func TestSpecOtherRequestsInEveryState(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	w, fsm := newSpecWorld(t), readSpecFSM(t)
	patch := func(path, value string) string { return "PATCH nodes/n1 " + setField(path, value) }
	for state, traits := range fsm.States {
		in := func(states ...string) bool { return slices.Contains(states, state) }
		unused, inspecting := in("enroll", "inspecting", "inspect wait", "manageable", "available"), in("inspecting")
		for _, row := range []struct {
			condition, version, request string
			allowed                     bool
			success, refusal            string
		}{
			{", target", "1.38", patch("extra/a", "1"), traits.Patch, "200", "409 state transition is in progress"},
			{"", "1.39", patch("extra/a", "1"), !inspecting, "200", "409 inspecting"},
			{"", "1.38", patch("raid_interface", `"no-raid"`), unused, "200", "409 interfaces"},
			{", maintenance", "1.38", patch("resource_class", `"tin"`), unused, "200", "409 resource_class"},
			{", allocated", "1.38", `PATCH nodes/n1 [{"op":"remove","path":"/instance_uuid"}]`, unused, "200", "409 allocated"},
			{"", "1.115", patch("protected", "true"), in("active", "rescue"), "200", "409"},
			{"", "1.115", patch("retired", "true"), !in("available") && !inspecting, "200", "409"},
			{"", "1.115", `PUT nodes/n1/states/power {"target":"power on"}`, !in("cleaning", "clean wait"), "202", "400"},
			{"", "1.115", `PUT nodes/n1/states/boot_mode {"target":"bios"}`, !traits.Unstable, "202", "409"},
			{"", "1.115", `PUT nodes/n1/states/secure_boot {"target":true}`, !traits.Unstable, "202", "409"},
			{"", "1.115", "GET lookup?node_uuid=" + sampleNode, in(fsm.Lists.Lookup...), "200", "404 Resource could not be found."},
			{"", "1.115", "DELETE nodes/n1", in(fsm.Lists.Delete...) || in("available"), "204", "409"},
		} {
			want := row.refusal
			if row.allowed {
				want = row.success
			}
			w.check(t, state+row.condition, row.version, row.request, want)
		}
	}
}
