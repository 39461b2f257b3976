// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEventIDsCountOnlyCompleteEvents(t *testing.T) {
	t.Parallel()
	const first = "id: 7\ndata: {}\n\n"
	stream := []byte(first + "id: 4711\ndata: " + strings.Repeat("id: 9", 20) + "\n\n")
	for cut := len(first); cut < len(stream); cut++ {
		var e eventIDs
		assert.EqualValues(t, 7, e.scan(stream[:cut]))
		assert.EqualValues(t, 4711, e.scan(stream[cut:]))
	}
}
