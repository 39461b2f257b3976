// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOurOwnEventsHaveTheFormatOfTheirTopic(t *testing.T) {
	for _, format := range []string{Bare, Oslo} {
		m, err := Own{Host: "c1", Type: "ferrite.node.health", Priority: "warn", At: time.Now(), Payload: map[string]any{"name": `n"1`}}.Encode("t", format)
		require.NoError(t, err)
		assert.Equal(t, "t.warn.ferrite.node.health", m.Subject)
		assert.Equal(t, format == Oslo, bytes.HasPrefix(m.Body, []byte(osloHead)))
		heard, err := Read(m.Subject, withID(m.Body, "id"))
		require.NoError(t, err)
		assert.Equal(t, []any{"id", "WARN", `n"1`}, []any{heard.ID, heard.Priority, heard.Data["name"]})
	}
}
