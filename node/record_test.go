// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each conductor holds every node, and the allocator's next size is 1,280 bytes.
func TestANodeKeepsItsSizeClass(t *testing.T) {
	const sizeClass, header = 1152, 8
	assert.LessOrEqual(t, int(reflect.TypeFor[Node]().Size()), sizeClass-header, "put small fields side by side, or rare ones behind a pointer")
}
