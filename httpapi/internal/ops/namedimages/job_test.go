// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package namedimages

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/instance"
	"ferrite/persistence"
)

// fixed is a store whose catalog is this JSON.
type fixed struct {
	Store
	images string
}

func (f fixed) Get(persistence.Key) (persistence.Record, bool) {
	return persistence.Record{Value: []byte(f.images)}, true
}

func TestAJobKeepsTheImageThatItsNameHad(t *testing.T) {
	c := Catalog{fixed{images: `{"os": {"name": "os", "url": "file:///1.raw", "user": "debian"}}`}}
	body, err := c.Pin(`{"target": "active", "deployment": {"image": "os", "hostname": "{name}"}}`)
	require.NoError(t, err)
	assert.JSONEq(t, `{"target": "active", "deployment": {"image": "file:///1.raw", "hostname": "{name}"}, "found": {"name": "os", "user": "debian"}}`, body)
	assert.Equal(t, &instance.Found{Name: "os", User: "debian"}, PinnedIn([]byte(body)))

	retried, err := Catalog{fixed{images: "{}"}}.Pin(body)
	require.NoError(t, err)
	assert.Equal(t, body, retried)

	_, err = c.Pin(`{"target": "active", "deployment": {"image": "other"}}`)
	require.ErrorContains(t, err, `no image is named "other"`)
	for _, other := range []string{"", `[{"op": "remove", "path": "/extra/a"}]`, `{"target": "deleted"}`} {
		body, err = c.Pin(other)
		require.NoError(t, err)
		assert.Equal(t, other, body)
	}
}
