// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAnAgentFromACDGetsNoLongerThanTheCallbackTimeout(t *testing.T) { // H6
	for timeout, want := range map[time.Duration]time.Duration{0: leastAgentStart, time.Minute: time.Minute, time.Hour: leastAgentStart} {
		s := step{env: Env{Policy: Policy{CleanWait: timeout}}, n: &Node{ProvisionState: CleanWait}}
		require.Equal(t, want, s.patience(&Intent{Agent: true, Media: true, Waits: WaitAgent, Sought: time.Unix(1, 0)}), timeout)
	}
}
