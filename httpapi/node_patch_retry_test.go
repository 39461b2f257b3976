// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"sync"
	"testing"
	"time"

	"ferrite/node"
)

func TestPatchOutlastsABurstOfOtherWrites(t *testing.T) {
	w := newWorld(t)
	w.seed()
	first := sync.OnceValue(time.Now)
	w.owner.before = func(string, node.Msg) (any, error, bool) { // the burst is shorter than the least sum of the pauses
		return nil, &node.Error{Kind: node.Stale, Text: "stale"}, time.Since(first()) < 150*time.Millisecond
	}
	w.want(200, "PATCH", "/v1/nodes/rack7-u12", `[{"op":"add","path":"/extra/k","value":1}]`)
}
