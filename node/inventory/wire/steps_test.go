// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestWaitStepsNeedUsableSeconds(t *testing.T) {
	parse := func(step string, seconds any) (node.StepSpec, error) {
		return parseStep(map[string]any{"interface": "deploy", "step": step, "args": map[string]any{"seconds": seconds}}, byPlace)
	}
	for given, want := range map[any]time.Duration{nil: 0, 1.5: 1500 * time.Millisecond, "20": 20 * time.Second, 1e30: 30 * time.Second} {
		s, err := parse("wait", given)
		require.NoError(t, err)
		got, _ := node.WaitDuration(s.Args)
		assert.Equal(t, want, got, "%v", given)
	}
	for _, given := range []any{-1.0, "20s", "NaN", true, []any{5.0}} {
		_, err := parse("wait", given)
		require.ErrorContains(t, err, "args.seconds: wanted a number")
		_, err = parse("burnin_cpu", given)
		require.NoError(t, err, "other steps check their own arguments")
	}
}
