// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"ferrite/internal/config"
	"ferrite/node"
)

// reference is test/ironic/fsm.json: the state machine as it was read out of Ironic, row by row.
type reference struct {
	Initial string `json:"initial_state"`
	States  map[node.State]struct {
		Stable, Unstable, Failure, Wait, Hold bool

		Target node.State            `json:"default_target"`
		Stuck  bool                  `json:"fail_if_conductor_died"`
		Patch  bool                  `json:"patch_allowed_while_target_set"`
		Lookup bool                  `json:"agent_lookup_allowed"`
		Fast   bool                  `json:"agent_lookup_allowed_fast_track"`
		NoSync bool                  `json:"power_sync_skipped"`
		Events map[string]node.State `json:"events"`
	}
	Transitions []struct {
		From, To node.State
		Event    string
	}
	Verbs []struct {
		Target, Event string

		Since  string `json:"min_version"`
		From   []node.State
		States map[node.State]string `json:"per_state_min_version"`
	}
	Lists map[string]json.RawMessage
}

func loadReference(t *testing.T) reference {
	t.Helper()
	b, err := os.ReadFile("../../test/ironic/fsm.json")
	if err != nil {
		t.Fatal(err)
	}
	var r reference
	if err := json.Unmarshal(b, &r); err != nil {
		t.Fatal(err)
	}
	return r
}

// minor reads "1.85 (state appears)" as 85.
func minor(t *testing.T, version string) int {
	t.Helper()
	v, _, _ := strings.Cut(version, " ")
	n, err := strconv.Atoi(strings.TrimPrefix(v, "1."))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestStatesAreTheReferences(t *testing.T) {
	r := loadReference(t)
	if len(r.States) != 30 || len(node.StateTable) != 30 {
		t.Fatalf("states: %d in the table, %d in the reference, wanted 30", len(node.StateTable), len(r.States))
	}
	if node.State(r.Initial) != node.Enroll {
		t.Errorf("initial state: %q", r.Initial)
	}
	for s, w := range r.States {
		want := node.StateRow{
			Stable: w.Stable, Unstable: w.Unstable, Failure: w.Failure, Wait: w.Wait, Hold: w.Hold, Target: w.Target,
			Stuck: w.Stuck, Patch: w.Patch, NoSync: w.NoSync, Lookup: w.Lookup, Fast: w.Fast, Events: w.Events,
		}
		if got := fmt.Sprintf("%+v", node.StateTable[s]); got != fmt.Sprintf("%+v", want) {
			t.Errorf("%s:\n got %s\nwant %+v", s, got, want)
		}
		if s.Unstable() != w.Unstable || !node.StateKnown(s) {
			t.Errorf("%s: wrong Unstable or StateKnown", s)
		}
	}
	if node.StateKnown("nonsense") {
		t.Error("an unknown state is known")
	}
}

func TestTransitionsAreTheReferences(t *testing.T) {
	r := loadReference(t)
	if len(r.Transitions) != 93 {
		t.Fatalf("%d transitions in the reference, wanted 93", len(r.Transitions))
	}
	left := map[string]node.State{}
	for s, f := range node.StateTable {
		for ev, to := range f.Events {
			left[string(s)+" "+ev] = to
		}
	}
	for _, w := range r.Transitions {
		got, ok := node.Next(w.From, w.Event)
		if !ok || got != w.To {
			t.Errorf("%s -%s-> %q, wanted %q", w.From, w.Event, got, w.To)
		}
		delete(left, string(w.From)+" "+w.Event)
	}
	if len(left) > 0 {
		t.Errorf("transitions that the reference does not have: %v", left)
	}
}

func TestVerbsAreTheReferences(t *testing.T) {
	r := loadReference(t)
	if len(r.Verbs) != len(node.VerbTable) {
		t.Errorf("%d verbs, wanted %d", len(node.VerbTable), len(r.Verbs))
	}
	for _, w := range r.Verbs {
		v := node.VerbTable[w.Target]
		if v.Event != w.Event || v.Since != minor(t, w.Since) || len(v.States) != len(w.States) {
			t.Errorf("%s: got %+v, wanted %+v", w.Target, v, w)
		}
		for s, since := range w.States {
			if got, _ := node.VerbSince(w.Target, s); got != minor(t, since) {
				t.Errorf("%s in %s: since 1.%d, wanted %s", w.Target, s, got, since)
			}
		}
		var from []node.State
		for s := range node.StateTable {
			if _, ok := node.Next(s, v.Event); ok && !node.InternalEvent(s, v.Event) {
				from = append(from, s)
			}
		}
		slices.Sort(from)
		slices.Sort(w.From)
		if !slices.Equal(from, w.From) {
			t.Errorf("%s: from %v, wanted %v", w.Target, from, w.From)
		}
	}
	if _, known := node.VerbSince("nonsense", node.Active); known {
		t.Error("an unknown verb is known")
	}
	if since, _ := node.VerbSince("manage", node.Enroll); since != 4 {
		t.Errorf("manage since 1.%d, wanted 1.4", since)
	}
}

func TestListsAreTheReferences(t *testing.T) {
	r := loadReference(t)
	where := func(pick func(node.StateRow) bool) []string {
		var out []string
		for _, s := range slices.Sorted(maps.Keys(node.StateTable)) {
			if pick(node.StateTable[s]) {
				out = append(out, string(s))
			}
		}
		return out
	}
	for name, got := range map[string][]string{
		"stable":                where(func(f node.StateRow) bool { return f.Stable }),
		"unstable":              where(func(f node.StateRow) bool { return f.Unstable }),
		"failure":               where(func(f node.StateRow) bool { return f.Failure }),
		"stuck_treated_as_fail": where(func(f node.StateRow) bool { return f.Stuck }),
		"update_allowed_states": where(func(f node.StateRow) bool { return f.Patch }),
		"power_sync_excluded":   where(func(f node.StateRow) bool { return f.NoSync }),
		"lookup_allowed":        where(func(f node.StateRow) bool { return f.Lookup }),
		"fasttrack_lookup_allowed": where(func(f node.StateRow) bool {
			return f.Fast
		}),
		"delete_allowed_states": {"adopt failed", "enroll", "manageable"},
		"faults":                {node.FaultClean, node.FaultPower, node.FaultRescueAbort, node.FaultService},
	} {
		var want []string
		if err := json.Unmarshal(r.Lists[name], &want); err != nil {
			t.Fatal(name, err)
		}
		want = slices.DeleteFunc(want, func(s string) bool { return s == "service" }) // a verb in the list, not a state
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, wanted %v", name, got, want)
		}
	}
}

// TestDeleteIsAllowedWhereTheReferenceSays asks Step in every state, since the rule is code and not a table.
func TestDeleteIsAllowedWhereTheReferenceSays(t *testing.T) {
	for s := range node.StateTable {
		want := slices.Contains([]node.State{node.Enroll, node.Manageable, node.AdoptFailed, node.Available}, s)
		for _, maintenance := range []bool{false, true} {
			_, err := Step(node.Env{Policy: config.Defaults(RealPolicy())}, &node.Node{UUID: "u", ProvisionState: s, Maintenance: maintenance}, node.DeleteNode{})
			if (err == nil) != (want || maintenance) {
				t.Errorf("delete in %s (maintenance %v): %v", s, maintenance, err)
			}
		}
	}
}

func TestEveryHistoryTypeIsIronics(t *testing.T) {
	var types []string
	if err := json.Unmarshal(loadReference(t).Lists["history_event_types"], &types); err != nil {
		t.Fatal(err)
	}
	for s, f := range node.StateTable {
		got := s.Flow().History
		if got != "" && !slices.Contains(types, got) {
			t.Errorf("history type %q of state %s is not one of %v", got, s, types)
		}
		if got == "" && (f.Stuck || f.Wait || f.Hold) {
			t.Errorf("state %s can fail or be aborted and has no history type", s)
		}
	}
}
