// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/node"
)

func TestTheNextCommandFollowsFromTheState(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		verb string
		node client.Node
		want string
	}{
		{"deploy", client.Node{ProvisionState: node.Enroll}, nextManage},
		{"active", client.Node{ProvisionState: node.Manageable}, nextProvide},
		{"deploy", client.Node{ProvisionState: node.Active}, nextRebuild},
		{"deploy", client.Node{ProvisionState: node.Available}, ""},
		{"deploy", client.Node{ProvisionState: node.Available, Maintenance: true}, nextReason},
		{"deploy", client.Node{ProvisionState: node.DeployFailed}, nextLogs},
		{"deploy", client.Node{ProvisionState: node.DeployHold}, nextUnhold},
		{"deploy", client.Node{ProvisionState: node.WaitCallBack}, nextWatch},
		{"deploy", client.Node{ProvisionState: node.Manageable, Retired: true}, nextRetired},
		{"undeploy", client.Node{ProvisionState: node.CleanWait, Maintenance: true}, nextResume},
		{"undeploy", client.Node{ProvisionState: node.CleanFailed, Maintenance: true}, nextClean},
		{"undeploy", client.Node{ProvisionState: node.ErrorState}, nextTearDown},
		{"clean", client.Node{ProvisionState: node.CleanFailed}, nextManage},
		{"clean", client.Node{ProvisionState: node.Available}, nextManage},
		{"provide", client.Node{ProvisionState: node.Available}, nextDone},
		{"manage", client.Node{ProvisionState: node.Active}, nextInUse},
		{"rebuild", client.Node{ProvisionState: node.Available}, nextDeploy},
		{"inspect", client.Node{ProvisionState: node.Manageable, InspectInterface: "no-inspect"}, nextInspect},
		{"undeploy", client.Node{ProvisionState: node.Available}, nextNotInUse},
		{"abort", client.Node{ProvisionState: node.Available}, nextNoWork},
		{"abort", client.Node{ProvisionState: node.Deploying}, ""},
		{"manage", client.Node{ProvisionState: node.Enroll, LastError: "no answer"}, nextLogin},
	} {
		assert.Equal(t, row.want, nextStep(row.verb, &row.node), "%s in %s", row.verb, row.node.ProvisionState)
	}
}

func TestNoAdviceErasesWhatTheVerbWouldKeep(t *testing.T) {
	t.Parallel()
	erasing := []string{nextProvide, nextRebuild, nextClean, nextTearDown}
	for _, state := range node.States() {
		for _, verb := range node.Verbs() {
			if !slices.Contains([]string{"deploy", "provide", "delete"}, node.VerbEvent(verb)) {
				assert.NotContains(t, erasing, nextStep(verb, &client.Node{ProvisionState: state}), "%s in %s", verb, state)
			}
		}
		assert.NotContains(t, erasing, nextStep("deploy", &client.Node{ProvisionState: state, Retired: true}), "retired in %s", state)
	}
}
