// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
)

func TestEqualTextsShareMemoryAndOthersStayApart(t *testing.T) {
	i := newInterned()
	for n := range 3 * len(i.values) { // so that texts meet in a slot
		first := fmt.Sprint("switch-", n)
		require.Equal(t, first, i.text(first, first))
		second := strings.Clone(first)
		require.Same(t, unsafe.StringData(first), unsafe.StringData(i.text(second, second).(string)))
	}
}
