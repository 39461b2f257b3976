// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"ferrite/node"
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

func TestNodesShareOnlyEqualProperties(t *testing.T) {
	codec := NewCodec(nil)
	decode := func(properties string) map[string]any {
		n, err := decodeNode(codec, "u", []byte(`{"Properties":`+properties+`}`))
		require.NoError(t, err)
		return n.(*node.Node).Properties
	}
	shared := func(a, b string) bool {
		return reflect.ValueOf(decode(a)).UnsafePointer() == reflect.ValueOf(decode(b)).UnsafePointer()
	}

	require.True(t, shared(`{"cpus":8,"cpu_arch":"x86_64"}`, `{"cpu_arch":"x86_64","cpus":8}`))
	require.False(t, shared(`{"n":0}`, `{"n":-0}`))
	require.False(t, shared(`{"root_device":{}}`, `{"root_device":{}}`))
	for i := range len(codec.interned.objects) + 1 { // some have the same slot
		require.Equal(t, map[string]any{"n": float64(i)}, decode(fmt.Sprintf(`{"n":%d}`, i)))
	}
}
