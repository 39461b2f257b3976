// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package byteshare

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNoProjectTakesAllBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Pool{Share: 10}
		take := func(project string, size int64) func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			release, _ := p.Take(ctx, project, size)
			return release
		}
		blue := take("blue", 25)
		require.NotNil(t, blue, "more than a share takes the share")
		assert.Nil(t, take("blue", 1))
		green := take("green", 10)
		require.NotNil(t, green)
		assert.Nil(t, take("red", 1), "the projects hold two shares")
		system := take("", 10)
		require.NotNil(t, system)
		assert.Nil(t, take("", 1))
		time.AfterFunc(time.Second, blue)
		red := take("red", 10)
		require.NotNil(t, red, "it waits for room")
		green()
		system()
		red()
		synctest.Wait()
		assert.Empty(t, p.shares)
	})
}
