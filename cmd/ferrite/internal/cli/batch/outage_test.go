// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/persistence"
)

func TestALastingOutageEndsTheCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var o outage
		answer, began := persistence.ErrUnknown, time.Now()
		request := func() error {
			defer func() { answer = persistence.ErrNoQuorum }()
			unknown := persistence.OutcomeOf(answer) == node.NotKnown
			return &client.Error{Status: http.StatusServiceUnavailable, Text: answer.Error(), Unknown: unknown, Unchanged: !unknown}
		}
		require.ErrorContains(t, o.Retry(t.Context(), true, request), "is not known")
		require.ErrorContains(t, o.Retry(t.Context(), true, request), "no quorum")
		assert.Equal(t, outageLimit+outagePause, time.Since(began))
	})
}

func TestAnExplainedLossOfTheLeaderIsRetried(t *testing.T) {
	err := cmdutil.Explain(&client.Error{Method: "GET", Status: 503, Unchanged: true, Text: "There is no leader."}, &cmdutil.API{})
	assert.Equal(t, errcode.Later, new(outage).advice(err, false))
}

func TestTheOutcomeOfARequestDoesNotDependOnItsText(t *testing.T) {
	for answer, want := range map[client.Error]string{
		{Status: 503, Text: "reworded", Unchanged: true}:       errcode.Later,
		{Status: 503, Text: "nothing was done", Unknown: true}: errcode.IfIdempotent,
		{Status: 503, Text: "a limit is reached"}:              errcode.No,
		{Status: 409, Text: "locked", ErrorCode: errcode.Busy}: errcode.No,
	} {
		assert.Equal(t, want, new(outage).advice(&answer, false), answer.Text)
	}
}
