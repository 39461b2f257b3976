// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory/health"
)

func TestOnlyCriticalProblemsAreNamed(t *testing.T) {
	fan := func(condition, severity string) health.Problem {
		return health.Problem{Fault: health.Fault{Kind: health.Fan, Condition: condition, Severity: severity}}
	}
	var l Loss
	l.NoteProblems([]health.Problem{fan("slow", node.HealthWarning)})
	l.NoteProblems([]health.Problem{fan("missing", node.HealthCritical), fan("slow", node.HealthWarning), fan("failed", node.HealthCritical)})
	assert.Equal(t, []Notice{{Kind: CriticalProblem, Text: "The machine has 2 critical problems (Fan: failed; Fan: missing)."}}, l.Notices)
}

func TestAnImageHasItsNameOnlyAtItsAddress(t *testing.T) {
	imageOf := func(source string) string {
		var l Loss
		n := &node.Node{InstanceInfo: map[string]any{"image_name": "debian", node.ImageSource: source}}
		l.addDeployment(n, &flowplan.Flow{Uses: []node.Use{node.UseImage}}, Machine{ImageURLs: map[string]string{"debian": "http://a.test/d"}})
		return l.Image
	}
	assert.Equal(t, "debian", imageOf("http://a.test/d"))
	assert.Equal(t, "http://a.test/other", imageOf("http://a.test/other"))
	assert.NotContains(t, imageOf("http://ann:hunter2@a.test/d?x=hunter2"), "hunter2")
}
