// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"net/http"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestTheNextCommandFollowsFromTheState(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		verb string
		node node.Node
		want Step
	}{
		{"deploy", node.Node{ProvisionState: node.Enroll}, nextManage},
		{"active", node.Node{ProvisionState: node.Manageable}, nextProvide},
		{"deploy", node.Node{ProvisionState: node.Active}, nextRebuild},
		{"deploy", node.Node{ProvisionState: node.Available}, Step{}},
		{"deploy", node.Node{ProvisionState: node.Available, Maintenance: true}, nextReason},
		{"deploy", node.Node{ProvisionState: node.DeployFailed}, nextLogs},
		{"deploy", node.Node{ProvisionState: node.DeployHold}, nextUnhold},
		{"deploy", node.Node{ProvisionState: node.WaitCallBack}, nextWatch},
		{"deploy", node.Node{ProvisionState: node.Manageable, Retired: true}, nextRetired},
		{"undeploy", node.Node{ProvisionState: node.CleanWait, Maintenance: true}, nextResume},
		{"undeploy", node.Node{ProvisionState: node.CleanFailed, Maintenance: true}, nextClean},
		{"undeploy", node.Node{ProvisionState: node.ErrorState}, nextTearDown},
		{"clean", node.Node{ProvisionState: node.CleanFailed}, nextManage},
		{"clean", node.Node{ProvisionState: node.Available}, nextManage},
		{"provide", node.Node{ProvisionState: node.Available}, nextDone},
		{"manage", node.Node{ProvisionState: node.Active}, nextInUse},
		{"rebuild", node.Node{ProvisionState: node.Available}, nextDeploy},
		{"inspect", node.Node{ProvisionState: node.Manageable}, nextInspect},
		{"undeploy", node.Node{ProvisionState: node.Available}, nextNotInUse},
		{"abort", node.Node{ProvisionState: node.Available}, nextNoWork},
		{"abort", node.Node{ProvisionState: node.Deploying}, Step{}},
		{"manage", node.Node{ProvisionState: node.Enroll, LastError: "no answer"}, nextLogin},
	} {
		assert.Equal(t, row.want, nextStep(row.verb, &row.node), "%s in %s", row.verb, row.node.ProvisionState)
	}
}

func TestNoAdviceErasesWhatTheVerbWouldKeep(t *testing.T) {
	t.Parallel()
	erasing := []Step{nextProvide, nextRebuild, nextClean, nextTearDown}
	for _, state := range node.States() {
		for _, verb := range node.Verbs() {
			if !slices.Contains([]string{"deploy", "provide", "delete"}, node.VerbEvent(verb)) {
				assert.NotContains(t, erasing, nextStep(verb, &node.Node{ProvisionState: state}), "%s in %s", verb, state)
			}
		}
		assert.NotContains(t, erasing, nextStep("deploy", &node.Node{ProvisionState: state, Retired: true}), "retired in %s", state)
	}
}

// nextStep is the step after a refusal.
func nextStep(verb string, n *node.Node) Step {
	return Failure{Verb: inventory.JobProvision, Target: verb, Status: http.StatusBadRequest}.Next(n)
}

func TestTheRecordGivesTheSameStepAsTheRequestThatFailed(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		verb string
		node node.Node
		want Step
	}{
		{"rebuild", node.Node{ProvisionState: node.DeployFailed, Reinstalls: true}, nextRebuildAgain},
		{"deploy", node.Node{ProvisionState: node.DeployFailed, Reinstalls: true}, nextRebuildAgain},
		{"deploy", node.Node{ProvisionState: node.DeployFailed}, nextLogs},
		{"inspect", node.Node{ProvisionState: node.InspectFailed}, nextLogs},
		{"provide", node.Node{ProvisionState: node.CleanFailed, TargetProvisionState: node.Available}, nextClean},
		{"clean", node.Node{ProvisionState: node.CleanFailed, TargetProvisionState: node.Manageable}, nextManageAgain},
		{"undeploy", node.Node{ProvisionState: node.ErrorState}, nextTearDown},
		{"manage", node.Node{ProvisionState: node.Enroll, LastError: "no answer"}, nextLogin},
		{"adopt", node.Node{ProvisionState: node.AdoptFailed}, nextAdopt},
		{"rescue", node.Node{ProvisionState: node.RescueFailed}, nextUnrescue},
		{"unrescue", node.Node{ProvisionState: node.UnrescueFailed}, nextUnrescue},
		{"service", node.Node{ProvisionState: node.ServiceFailed}, nextService},
	} {
		assert.Equal(t, row.want, Failure{}.Next(&row.node), row.verb)
		assert.Equal(t, row.want, Failure{Verb: inventory.JobProvision, Target: row.verb}.Next(&row.node), row.verb)
	}
}

func TestNobodyIsAdvisedToEraseAMachineInUse(t *testing.T) {
	t.Parallel()
	for _, state := range node.States() {
		marked := &node.Node{ProvisionState: state, Retired: true, DriverInternalInfo: map[string]any{node.InUseKey: true}}
		for _, n := range []*node.Node{marked, {ProvisionState: state, Reinstalls: true}} {
			if n.InUse() && state != node.ErrorState { // that teardown was asked for
				assert.NotRegexp(t, "undeploy|provide", Failure{}.Next(n).Command, state)
			}
		}
	}
}
