// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestARefusedLoginIsKnownByItsCauseAndNotByItsText(t *testing.T) {
	const phrase = "the BMC refused the login"
	for text, refused := range map[string]bool{"access denied": true, "an agent's log says: " + phrase: false} {
		r := installed(t, Enroll)
		r.send(SetProvision{Verb: "manage"})
		i := r.n.Intent
		r.send(Done{Op: i.ID, Phase: i.Phase, Count: i.Count, ReadErr: text, LoginRefused: refused})
		assert.Contains(t, r.n.LastError, text)
		r.send(SetMaintenance{On: true})
		assert.Equal(t, refused, r.n.LoginFails(), text)

		noted := r.n.Clone()
		noted.LastError += " The console has failed."
		noted.noteCause(r.n, SetMaintenance{})
		assert.Equal(t, refused, noted.LoginFails(), "%s, with a note", text)
	}
	assert.True(t, (&Node{LastError: "Failed: " + phrase}).LoginFails(), "as 0.3.0 leaves it")
}

func TestLiftingTheGuardReplacesOnlyItsOwnWarning(t *testing.T) {
	const failure = "The BMC of node n has failed. "
	n := &Node{UUID: "n"}
	n.GuardWarning = BMCTask{Step: "firmware.update"}.warning(n)
	n.LastError = failure + n.GuardWarning
	before, _ := n.beforeGuardWarning()
	assert.Equal(t, failure, before)

	n.LastError, n.GuardWarning = "Failed. "+n.GuardWarning, "" // as 0.3.0 leaves it
	before, _ = n.beforeGuardWarning()
	assert.Equal(t, "Failed. ", before)
}
