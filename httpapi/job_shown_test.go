// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

// edit changes the record of a node behind the API's back.
func (w *world) edit(uuid string, change func(*node.Node)) {
	n, _ := w.store.Node(uuid)
	changed := *n
	change(&changed)
	changed.Outer++
	w.rewrite(&changed)
}

// enter puts a running machine into a state at some second.
func (w *world) enter(uuid string, state node.State, second int64) {
	w.edit(uuid, func(n *node.Node) {
		n.CreatedAt = time.Unix(1, 0)
		n.ProvisionState, n.ProvisionUpdatedAt, n.PowerState = state, time.Unix(second, 123456789).UTC(), node.PowerOn
	})
}

func (w *world) named(name string) string {
	return w.create(`{"name":"` + name + `","driver":"fake-hardware"}`)
}

func TestAConfirmationCoversOnlyTheInstancesThatItsPlanHasShown(t *testing.T) { // J7
	t.Parallel()
	const job = `{"verb":"provision","target":"deleted","selector":"n1,n2","expect_in_use":2}`
	w := newWorld(t, withJobs)
	n1, n2 := w.named("n1"), w.named("n2")
	w.enter(n1, node.Active, 100)
	w.enter(n2, node.Active, 200)
	asOf := fmt.Sprint("Ferrite-As-Of: ", w.want(200, "POST", "/v1/x/plan", job).get("as_of"))
	w.want(202, "POST", "/v1/x/bulk", job, asOf)
	w.want(400, "POST", "/v1/x/bulk", `{"verb":"provision","target":"deleted","selector":"n1,n2"}`, asOf)
	w.want(400, "POST", "/v1/x/bulk", job, "Ferrite-As-Of: yesterday")

	for _, state := range []node.State{node.WaitCallBack, node.Active} {
		w.enter(n1, state, 300)
		assert.Contains(t, w.want(409, "POST", "/v1/x/bulk", job, asOf).text, "node n1 has changed since the plan was shown")
		refusal := w.want(409, "PUT", "/v1/nodes/n1/states/provision", `{"target":"deleted"}`, asOf)
		assert.Equal(t, "in_use_exceeded", refusal.Header.Get("Ferrite-Error-Code"))
	}
	w.want(409, "PUT", "/v1/nodes/n1/states/power", `{"target":"power off"}`, asOf)
	w.want(202, "PUT", "/v1/nodes/n1/states/power", `{"target":"rebooting"}`) // the header of an earlier request does not linger
	w.want(202, "PUT", "/v1/nodes/n2/states/power", `{"target":"power off"}`, asOf)
}

func TestAConfirmationCoversNoNodeThatHasGotItsNameSince(t *testing.T) { // J7
	t.Parallel()
	const job = `{"verb":"delete","selector":"n1","expect_in_use":0}`
	w := newWorld(t, withJobs)
	n1 := w.named("n1")
	asOf := func() string {
		return fmt.Sprint("Ferrite-As-Of: ", w.want(200, "POST", "/v1/x/plan", job).get("as_of"))
	}
	before := asOf()
	w.edit(n1, func(n *node.Node) { n.RenamedAt = uint32(n.CreatedAt.Unix() + 1) })

	assert.Contains(t, w.want(409, "POST", "/v1/x/bulk", job, before).text, "node n1 has been renamed")
	assert.Contains(t, w.want(409, "DELETE", "/v1/nodes/n1", "", before).text, "node n1 has been renamed")
	w.want(204, "DELETE", "/v1/nodes/n1", "", asOf())
}

func TestAJobSparesTheSuccessorOfAnInstanceThatItHasCounted(t *testing.T) { // J7
	t.Parallel()
	spec := inventory.JobSpec{Verb: inventory.JobProvision, Target: "deleted"}
	shown := &node.Node{UUID: "n1", ProvisionState: node.Active, ProvisionUpdatedAt: time.Unix(100, 0)}
	targets, created := []inventory.JobTarget{{UUID: "n1"}}, time.Unix(150, 0)
	require.NoError(t, spec.CountInUse(1, targets, inventory.Machines{
		Find: func(string) *node.Node { return shown }, ChildrenInUse: func(*node.Node) []string { return nil },
	}))

	require.NoError(t, spec.CheckCounted(shown, targets[0], created))
	for _, state := range []node.State{node.WaitCallBack, node.Active} {
		successor := &node.Node{UUID: "n1", ProvisionState: state, ProvisionUpdatedAt: time.Unix(200, 0)}
		require.ErrorContains(t, spec.CheckCounted(successor, targets[0], created), "Left out", state)
	}

	wasFree := inventory.JobTarget{UUID: "n2"}
	deploying := &node.Node{UUID: "n2", ProvisionState: node.WaitCallBack, ProvisionUpdatedAt: created.Add(time.Second)}
	require.ErrorContains(t, spec.CheckCounted(deploying, wasFree, created), "Left out")
	deploying.ProvisionUpdatedAt = created.Add(-time.Second)
	require.NoError(t, spec.CheckCounted(deploying, wasFree, created), "the job's creator has seen this deployment")
}

func TestAConfirmedRequestHoldsOnlyForTheVersionThatWasChecked(t *testing.T) { // J7
	t.Parallel()
	for second, status := range map[int64]int{100: 202, 300: 409} {
		w := newWorld(t)
		n1 := w.named("n1")
		w.enter(n1, node.Active, 100)
		var condition node.Precondition
		w.owner.heard = func(meta node.Meta) { condition = meta.If }
		overtaken := false
		w.owner.before = func(string, node.Msg) (any, error, bool) {
			if !overtaken {
				overtaken = true
				w.enter(n1, node.Active, second)
			}
			n, _ := w.store.Node(n1)
			err := condition.Check("test", n.Outer)
			return nil, err, err != nil
		}
		w.want(status, "PUT", "/v1/nodes/n1/states/power", `{"target":"power off"}`, "Ferrite-As-Of: 1970-01-01T00:03:20Z")
	}
}

func TestEachCauseOfAMaintenanceIsListedAndEndsAlone(t *testing.T) { // G3
	t.Parallel()
	holds := []node.Hold{
		{Kind: node.HoldBatch, Reason: "fan", Author: "anna"},
		{Kind: node.HoldPower, Reason: "the BMC is silent", Fault: node.FaultPower},
		{Kind: node.HoldSuspect, Reason: "found running"},
		{Kind: node.HoldBatch, Author: "bert"},
	}
	const end = "/v1/x/nodes/n1/maintenance/end"
	for _, chosen := range holds {
		w := newWorld(t)
		n1 := w.named("n1")
		w.edit(n1, func(n *node.Node) {
			for _, h := range holds {
				n.AddHold(h)
			}
		})
		assert.Contains(t, w.want(200, "GET", "/v1/x/nodes/n1/obstacles", "").text, `"causes":[`+
			`{"kind":"batch","title":"set on request","author":"anna","reason":"fan"},`+
			`{"kind":"power_failure","title":"power failure","reason":"the BMC is silent"},`+
			`{"kind":"may_be_in_use","title":"may be in use","reason":"found running"},`+
			`{"kind":"batch","title":"set on request","author":"bert","reason":""}]`)
		w.want(409, "POST", end, `{"kind":"may_be_in_use","reason":"found running"}`)

		body := fmt.Sprintf(`{"kind":%q,"reason":%q,"even_if_in_use":%t}`, chosen.Kind, chosen.Reason, chosen.Kind == node.HoldSuspect)
		w.want(202, "POST", end, body)
		n, _ := w.store.Node(n1)
		assert.ElementsMatch(t, holds, append(n.Holds(), chosen))
		w.want(409, "POST", end, body)
	}
}
