// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// available makes nodes without hardware that can be allocated.
func available(t *testing.T, c *Conductor, class string, names ...string) {
	t.Helper()
	put := func(name, what, body string) {
		if code, text := ask(t, c, "PUT", "/v1/nodes/"+name+"/states/"+what, body); code != 202 {
			t.Fatalf("%s %s: %d %s", name, body, code, text)
		}
	}
	state := func(name, want string) {
		testwait.Until(t, name+" is "+want, func() bool {
			_, text := ask(t, c, "GET", "/v1/nodes/"+name, "")
			return strings.Contains(text, `"provision_state":"`+want+`"`) && strings.Contains(text, `"reservation":null`)
		})
	}
	for _, name := range names {
		if code, text := ask(t, c, "POST", "/v1/nodes", `{"driver":"fake-hardware","name":"`+name+`","resource_class":"`+class+`"}`); code != 201 {
			t.Fatalf("%d %s", code, text)
		}
		put(name, "provision", `{"target":"manage"}`)
		state(name, "manageable")
		put(name, "power", `{"target":"power off"}`)
		testwait.Until(t, name+" is off", func() bool {
			_, text := ask(t, c, "GET", "/v1/nodes/"+name, "")
			return strings.Contains(text, `"power_state":"power off"`) && strings.Contains(text, `"reservation":null`)
		})
		put(name, "provision", `{"target":"provide"}`)
		state(name, "available")
	}
}

func allocated(t *testing.T, c *Conductor, ident string) (x struct {
	UUID, State string
	NodeUUID    string `json:"node_uuid"`
	LastError   string `json:"last_error"`
},
) {
	t.Helper()
	_, text := ask(t, c, "GET", "/v1/allocations/"+ident, "")
	if err := json.Unmarshal([]byte(text), &x); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return x
}

// More allocations than nodes, all at once: each node is given once, and an allocation that gets none reports that.
func TestEachNodeIsAllocatedOnce(t *testing.T) {
	c := start(t, settings(t))
	const nodes, asked = 8, 12
	for i := range nodes {
		available(t, c, "gold", fmt.Sprintf("n%d", i))
	}
	var all sync.WaitGroup
	for i := range asked {
		all.Go(func() {
			if code, text := ask(t, c, "POST", "/v1/allocations", fmt.Sprintf(`{"name":"a%d","resource_class":"gold"}`, i)); code != 201 || !strings.Contains(text, `"state":"allocating"`) {
				t.Errorf("a%d: %d %s", i, code, text)
			}
		})
	}
	all.Wait()
	given, failed := map[string]bool{}, 0
	for i := range asked {
		name := fmt.Sprintf("a%d", i)
		testwait.Until(t, name+" has ended", func() bool { return allocated(t, c, name).State != inventory.Allocating })
		x := allocated(t, c, name)
		if x.State == inventory.AllocFailed {
			failed++
			if want := "Failed to process allocation " + x.UUID + ": "; !strings.HasPrefix(x.LastError, want) {
				t.Errorf("%s failed with %q", name, x.LastError)
			}
			continue
		}
		n, _ := c.store.Node(x.NodeUUID)
		if given[x.NodeUUID] || n == nil || n.InstanceUUID != x.UUID || n.AllocationUUID != x.UUID {
			t.Errorf("%s has node %q, which says %+v", name, x.NodeUUID, n)
		}
		given[x.NodeUUID] = true
	}
	if len(given) != nodes || failed != asked-nodes {
		t.Errorf("%d nodes were given and %d allocations failed, wanted %d and %d", len(given), failed, nodes, asked-nodes)
	}
}

// An allocation lives as long as its node is given to it.
func TestAnAllocationEndsWithItsNode(t *testing.T) {
	c := start(t, settings(t))
	available(t, c, "gold", "n1")
	gone := func(ident string) {
		t.Helper()
		testwait.Until(t, ident+" is gone", func() bool { code, _ := ask(t, c, "GET", "/v1/allocations/"+ident, ""); return code == 404 })
		if n := c.store.Len(persistence.KindAllocation); n != 0 {
			t.Errorf("%d are left", n)
		}
	}
	get := func(name string) {
		t.Helper()
		if code, text := ask(t, c, "POST", "/v1/allocations", `{"name":"`+name+`","resource_class":"gold","candidate_nodes":["n1"]}`); code != 201 {
			t.Fatalf("%d %s", code, text)
		}
		testwait.Until(t, name+" has the node", func() bool { return allocated(t, c, name).State == inventory.Allocated })
	}
	state := func(want node.State) {
		t.Helper()
		testwait.Until(t, "n1 is "+string(want), func() bool {
			_, text := ask(t, c, "GET", "/v1/nodes/n1", "")
			return strings.Contains(text, `"provision_state":"`+string(want)+`"`) && strings.Contains(text, `"reservation":null`)
		})
	}
	get("a1")
	if code, text := ask(t, c, "DELETE", "/v1/allocations/a1", ""); code != 204 {
		t.Fatalf("%d %s", code, text)
	}
	gone("a1")
	get("a2")
	if code, text := ask(t, c, "PATCH", "/v1/nodes/n1", `[{"op":"remove","path":"/instance_uuid"}]`); code != 200 {
		t.Fatalf("%d %s", code, text)
	}
	gone("a2")
	get("a3")
	ask(t, c, "PUT", "/v1/nodes/n1/states/provision", `{"target":"active"}`)
	state(node.Active)
	if code, text := ask(t, c, "DELETE", "/v1/nodes/n1/allocation", ""); code != 409 || !strings.Contains(text, "Cannot remove allocation") {
		t.Errorf("of a node in use: %d %s", code, text)
	}
	ask(t, c, "PUT", "/v1/nodes/n1/states/provision", `{"target":"deleted"}`)
	gone("a3")
	state(node.Available)
}

// A node that was deployed without an allocation gets one, or the request is refused and leaves nothing.
func TestAllocationsAreBackfilled(t *testing.T) {
	c := start(t, settings(t))
	available(t, c, "gold", "n1", "n2")
	ask(t, c, "PUT", "/v1/nodes/n1/states/provision", `{"target":"active"}`)
	testwait.Until(t, "n1 is active", func() bool {
		_, text := ask(t, c, "GET", "/v1/nodes/n1", "")
		return strings.Contains(text, `"provision_state":"active"`)
	})
	if code, text := ask(t, c, "POST", "/v1/allocations", `{"name":"a1","node":"n1"}`); code != 201 || !strings.Contains(text, `"state":"active"`) || !strings.Contains(text, `"resource_class":"gold"`) {
		t.Errorf("%d %s", code, text)
	}
	for body, want := range map[string]string{
		`{"name":"a2","node":"n1"}`:                        "An allocation with UUID",
		`{"name":"a2","node":"n2"}`:                        `it is in state \\\"available\\\"`,
		`{"name":"a2","node":"n1","resource_class":"tin"}`: "its resource class is gold, wanted tin",
		`{"name":"a2","node":"n1","traits":["CUSTOM_X"]}`:  "it does not have the trait CUSTOM_X",
		`{"name":"a2"}`:                                    "'resource_class' is a required property",
	} {
		if code, text := ask(t, c, "POST", "/v1/allocations", body); code != 409 && code != 400 || !strings.Contains(text, want) {
			t.Errorf("%s: %d %s; wanted %s", body, code, text, want)
		}
	}
	if n := c.store.Len(persistence.KindAllocation); n != 1 {
		t.Errorf("%d allocations are left, wanted 1", n)
	}
}

// Old data can have a node that 0.1.0 has freed without knowing of its allocation. That allocation can be deleted all the same.
func TestAnAllocationThatItsNodeForgotCanBeDeleted(t *testing.T) {
	c := start(t, settings(t))
	available(t, c, "gold", "n1")
	ask(t, c, "POST", "/v1/allocations", `{"name":"a1","resource_class":"gold"}`)
	testwait.Until(t, "a1 has the node", func() bool { return allocated(t, c, "a1").State == inventory.Allocated })
	n, _ := c.store.Node(allocated(t, c, "a1").NodeUUID)
	free := n.Clone()
	free.AllocationUUID, free.InstanceUUID = "", ""
	key := persistence.Key{Kind: persistence.KindNode, ID: n.UUID}
	if _, err := c.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: n.Rev}}, Put: []persistence.Put{{Key: key, Value: free, Uniq: []string{"name/n1"}}}}); err != nil {
		t.Fatal(err)
	}
	if code, text := ask(t, c, "DELETE", "/v1/allocations/a1", ""); code != 204 {
		t.Errorf("%d %s", code, text)
	}
}

// Spec microversions.tsv, 1.79. Neither the order of creation nor its reverse gives this result.
func TestAnAllocationPrefersTheNodeWithItsName(t *testing.T) {
	c := start(t, settings(t))
	available(t, c, "gold", "n1", "n2", "n3", "n4", "n5")
	for _, name := range []string{"n3", "n2", "n4"} {
		if code, text := ask(t, c, "POST", "/v1/allocations", `{"name":"`+name+`","resource_class":"gold"}`); code != 201 {
			t.Fatalf("%d %s", code, text)
		}
		testwait.Until(t, name+" has a node", func() bool { return allocated(t, c, name).State == inventory.Allocated })
		if n, _ := c.store.Node(allocated(t, c, name).NodeUUID); n.Name != name {
			t.Errorf("allocation %s got node %s", name, n.Name)
		}
	}
}
