// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi/internal/ops"
	"ferrite/node"
	"ferrite/persistence"
)

func TestA503SaysWhatBecameOfTheRequest(t *testing.T) {
	for err, want := range map[error]string{
		persistence.ErrNoQuorum: "Ferrite-Unchanged",
		fmt.Errorf("%w: %w", persistence.ErrUnknown, persistence.ErrClosed): "Ferrite-Outcome-Unknown",
		context.DeadlineExceeded:                                       "Ferrite-Outcome-Unknown",
		&node.Error{Kind: node.Unavailable, Outcome: node.NotKnown}:    "Ferrite-Outcome-Unknown",
		&node.Error{Kind: node.Unavailable, Limit: node.TeardownLimit}: "",
	} {
		assert.Equal(t, want, outcomeHeaders[ops.OutcomeOf(err)], "%#v", err)
	}
}
