// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package latency

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

func madeBy(vendor string) *node.Node {
	return &node.Node{Properties: map[string]any{"vendor": vendor}}
}

func TestRequestsAreCountedByResultInCumulativeBuckets(t *testing.T) {
	for code, err := range map[string]error{
		"ok": nil, "failed": errors.New("no"), "auth": &bmc.Error{Auth: true, Unknown: true}, "unknown": fmt.Errorf("on: %w", &bmc.Error{Unknown: true, Err: bmc.ErrPermit}),
	} {
		var table Table
		for _, d := range []time.Duration{time.Millisecond, time.Millisecond + 1, time.Hour} {
			table.For(madeBy(" Acme ")).Observe(Boot, err, d)
		}
		all := table.Read()
		require.Len(t, all, 1)
		h := all[0]
		assert.Equal(t, []any{"acme", "boot device", code, uint64(3)}, []any{h.Vendor, h.Op, h.Code, h.Count})
		assert.Equal(t, []uint64{0, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2}, h.Buckets)
	}
}

func TestTheNumberOfVendorsIsBounded(t *testing.T) {
	var table Table
	for i := range 10 * maxVendors {
		table.For(madeBy(fmt.Sprint(i))).Observe(Status, nil, time.Second)
	}
	assert.Len(t, table.Read(), maxVendors+1)
}
