// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAnAgentFromACDGetsNoLongerThanTheCallbackTimeout(t *testing.T) { // H6
	for timeout, want := range map[time.Duration]time.Duration{0: leastAgentStart, time.Minute: time.Minute, time.Hour: leastAgentStart} {
		s := step{env: node.Env{Policy: node.Policy{CleanWait: timeout}}, n: &node.Node{ProvisionState: node.CleanWait}}
		require.Equal(t, want, s.patience(&node.Intent{Agent: true, Media: true, Waits: node.WaitAgent, Sought: time.Unix(1, 0)}), timeout)
	}
}
