// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/command"
	"ferrite/httpapi/internal/limits"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

func TestACodeComesFromTheTypeOfItsCause(t *testing.T) {
	for want, err := range map[string]error{
		"not_done":        persistence.ErrNoQuorum,
		"outcome_unknown": context.DeadlineExceeded,
		"unavailable":     persistence.ErrDiskLow,
		"already_exists":  &persistence.NotUnique{},
		"overloaded":      &wire.Refusal{Status: 503, Reason: limits.ReasonBusy},
		"internal":        errors.New("in maintenance"),
	} {
		assert.Equal(t, want, CodeOf(fmt.Errorf("wrapped: %w", err)))
	}
}

func TestACodeSurvivesForwarding(t *testing.T) {
	for want, refusal := range map[string]*node.Error{
		"protected": {Kind: node.Forbidden, Code: "protected"},

		// These name no code.
		"forbidden":       {Kind: node.Forbidden},
		"busy":            {Kind: node.Conflict, InTransition: true},
		"overloaded":      {Kind: node.Unavailable, Ahead: 3, Outcome: node.NotDone},
		"outcome_unknown": {Kind: node.Unavailable, Outcome: node.NotKnown},
		"teardown_limit":  {Kind: node.Unavailable, Limit: node.TeardownLimit},
	} {
		sent, err := command.EncodeReply(command.Reply{Err: refusal})
		require.NoError(t, err)
		reply, err := command.DecodeReply(sent)
		require.NoError(t, err)

		assert.Equal(t, want, CodeOf(reply.Err))
	}
}
