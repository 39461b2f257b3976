// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func TestCachedJSONIsServedOnlyForTheSameKeyRevisionAndPlacement(t *testing.T) {
	placement, room := uint64(1), int64(1<<20)
	cache := &Nodes{Placement: func() uint64 { return placement }, MaxBytes: func() int64 { return room }}
	defer cache.Clear()
	admin, plain := Key{Minor: wire.MaxMinor, Who: policy.SystemAdmin()}, &wire.View{Minor: wire.MaxMinor}
	encodings := 0
	// cached encodes a node under a name that it never had before, so only a cached answer lacks that name.
	cached := func(key Key, view *wire.View, rev node.Rev) bool {
		encodings++
		n := &node.Node{UUID: "u", Rev: rev, Name: "name-" + strconv.Itoa(encodings)}
		fields := wire.Nodes.Detail(key.Minor)
		return string(cache.Encoder(key, view, fields, true).Append(nil, n)) != string(wire.Nodes.Append(nil, view, n, fields))
	}
	assert.False(t, cached(admin, plain, 1))
	assert.True(t, cached(admin, plain, 1))
	assert.False(t, cached(Key{Minor: wire.MaxMinor, Who: policy.Principal{System: true}}, plain, 1), "another role sees other secrets")
	assert.False(t, cached(admin, &wire.View{Minor: wire.MaxMinor, Redact: func(any, string) string { return "" }}, 1), "a redacted node is for one caller")

	assert.False(t, cached(admin, plain, 2))
	assert.False(t, cached(admin, plain, 1))
	assert.True(t, cached(admin, plain, 2), "a slow reader does not bring an older version back")

	placement++
	assert.False(t, cached(admin, plain, 2))

	room = 100
	assert.False(t, cached(admin, plain, 3))
	assert.False(t, cached(admin, plain, 3), "a full cache admits nothing")
	assert.Zero(t, cache.bytes)
}

func TestARepeatedQueryWalksNoNodeUntilACommit(t *testing.T) {
	var tags Tags
	nodes, walks := []*node.Node{{UUID: "u", Rev: 1}}, 0
	ask := func(query string, rev node.Rev, has string) string {
		_, tag, _ := tags.Collect([]byte(query), rev, func(tag string) bool { return tag == has }, func() []*node.Node { walks++; return nodes })
		return tag
	}
	first := ask("a", 1, "")
	assert.Equal(t, first, ask("a", 1, first))
	assert.Equal(t, 1, walks)
	assert.Equal(t, first, ask("a", 2, first), "the commit changed none of its nodes")
	assert.NotEqual(t, first, ask("b", 2, first))
	nodes = []*node.Node{{UUID: "u", Rev: 3}}
	assert.NotEqual(t, first, ask("a", 3, first))
}

func TestMarkersAreBoundedInNumberAndAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Markers
		for i := range maxMarkers + 1 {
			m.Keep(strconv.Itoa(i), i)
		}
		assert.Nil(t, m.Find("0"))
		assert.Equal(t, 1, m.Find("1"))
		time.Sleep(markerLife)
		m.Keep("2", "renewed")
		time.Sleep(time.Second)
		assert.Nil(t, m.Find("1"))
		assert.Equal(t, "renewed", m.Find("2"))
	})
}
