// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestARefusedLoginIsKnownByItsCauseAndNotByItsText(t *testing.T) {
	const phrase = "the BMC refused the login"
	for text, refused := range map[string]bool{"access denied": true, "an agent's log says: " + phrase: false} {
		r := installed(t, node.Enroll)
		r.send(node.SetProvision{Verb: "manage"})
		i := r.n.Intent
		r.send(node.Done{Op: i.ID, Phase: i.Phase, Count: i.Count, ReadErr: text, LoginRefused: refused})
		assert.Contains(t, r.n.LastError, text)
		r.send(node.SetMaintenance{On: true})
		assert.Equal(t, refused, r.n.LoginFails(), text)

		noted := r.n.Clone()
		noted.LastError += " The console has failed."
		noteCause(noted, r.n, node.SetMaintenance{})
		assert.Equal(t, refused, noted.LoginFails(), "%s, with a note", text)
	}
	assert.True(t, (&node.Node{LastError: "Failed: " + phrase}).LoginFails(), "as 0.3.0 leaves it")
}

func TestLiftingTheGuardReplacesOnlyItsOwnWarning(t *testing.T) {
	const failure = "The BMC of node n has failed. "
	n := &node.Node{UUID: "n"}
	n.GuardWarning = node.BMCTask{Step: "firmware.update"}.Warning(n)
	n.LastError = failure + n.GuardWarning
	before, _ := n.ErrorBeforeGuard()
	assert.Equal(t, failure, before)

	n.LastError, n.GuardWarning = "Failed. "+n.GuardWarning, "" // as 0.3.0 leaves it
	before, _ = n.ErrorBeforeGuard()
	assert.Equal(t, "Failed. ", before)
}
