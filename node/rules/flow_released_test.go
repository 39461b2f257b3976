// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// releasedFlow is a flow as the rules of a release ran it under replay_test.go. The files cannot be regenerated from today's rules.
type releasedFlow struct {
	Name    string
	Start   *node.Node // the idle node; nil for 0.1.0
	Request node.SetProvision
	Fails   string
	Records []struct {
		Node       *node.Node // as the release stored it after each message
		BootsAgent bool
		Then       []string // what the release did when it took this record over, up to the flow's end
	}
}

func releasedFlows(t *testing.T, release string) (flows []releasedFlow) {
	file, err := os.Open("testdata/flows-" + release + ".json.gz")
	require.NoError(t, err)
	defer func() { require.NoError(t, file.Close()) }()
	text, err := gzip.NewReader(file)
	require.NoError(t, err)
	for d := json.NewDecoder(text); d.More(); {
		var f releasedFlow
		require.NoError(t, d.Decode(&f))
		flows = append(flows, f)
	}
	require.NotEmpty(t, flows)
	return flows
}

// withoutPlan returns the record as version 0.2.0 has written it.
func withoutPlan(n *node.Node) *node.Node {
	n = n.Clone()
	for _, i := range []*node.Intent{n.Intent, n.Paused} {
		if i != nil {
			i.Plan = node.Plan{}
		}
	}
	return n
}

// withCleanUpMark adds the mark that the power-off after a failed flow has since version 0.10.0.
func withCleanUpMark(n *node.Node) *node.Node {
	n = n.Clone()
	if i := n.Intent; i != nil && i.IsPowerAction() {
		i.Cleanup = true
	}
	return n
}

func TestFlowsOfBothReleasesResumeAtTheRightAction(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for _, release := range []string{"0.1.0", "0.2.0"} {
		for _, f := range releasedFlows(t, release) {
			for k, record := range f.Records {
				require.Equal(t, record.BootsAgent, record.Node.BootsAgent(), "%s: %s, record %d", release, f.Name, k)
				r := newReplay(t, record.Node, f.Fails)
				if release == "0.1.0" { // it had no verify steps
					r.env.Facts.VerifySteps = nil
				}
				r.takeOver()
				require.Equal(t, record.Then, r.finish(func() {}), "%s: %s, record %d", release, f.Name, k)
			}
		}
	}
}

// Apart from the plan and the mark of a clean-up, the last release stores these flows as 0.2.0 did. So it can take ours over as long as we do the same.
func TestFlowsAreStoredAsTheLastReleaseReadsThem(t *testing.T) {
	t.Parallel()
	operation := func(n *node.Node) string {
		text, err := json.Marshal([]any{n.ProvisionState, n.Intent, n.Paused})
		require.NoError(t, err)
		return string(text)
	}
	for _, f := range releasedFlows(t, "0.2.0") {
		r, k := newReplay(t, f.Start, f.Fails), 0
		r.send(f.Request)
		r.finish(func() {
			require.Less(t, k, len(f.Records), f.Name)
			require.Equal(t, operation(withCleanUpMark(f.Records[k].Node)), operation(withoutPlan(r.n)), "%s, record %d", f.Name, k)
			require.Equal(t, f.Records[k].BootsAgent, r.n.BootsAgent(), "%s, record %d", f.Name, k)
			if i := r.operation(); len(i.Steps) > 0 {
				require.True(t, i.HasPlan(), "%s, record %d has no plan", f.Name, k)
				plan, err := json.Marshal(i.Plan)
				require.NoError(t, err)
				require.Less(t, len(plan), 128, "%s", plan)
			}
			k++
		})
		require.Len(t, f.Records, k, f.Name)
	}
}
