// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package namedimages

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/deploy/instance"
)

func TestFormerChecksumsAreBoundedAndBelongToTheirURL(t *testing.T) {
	var e entry
	for k := range 2 * maxFormer {
		e = e.replacedBy(instance.Image{URL: "file:///a", Checksum: fmt.Sprint(k)})
	}
	assert.Len(t, e.Former, maxFormer)
	assert.Equal(t, fmt.Sprint(2*maxFormer-2), e.Former[0])
	assert.Equal(t, e, e.replacedBy(e.Image))
	assert.Empty(t, e.replacedBy(instance.Image{URL: "file:///b"}).Former)
}
