// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheConsolesRefusalsCountForItsAccount(t *testing.T) { // S28
	now := time.Now()
	once := (*Refusal)(nil).Add(now, false)
	n := &Node{Refused: once, SSH: &SSHConsole{Refused: once}}

	assert.True(t, n.AccountRefusals(now).Spent(now))
	assert.True(t, n.AccountRefusals(now).OfStored())
	assert.Equal(t, once, n.AccountRefusals(now.Add(RefusalWindow)))
}
