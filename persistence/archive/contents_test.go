// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBriefContentsNameNoInternalKinds(t *testing.T) {
	r := &Report{Records: map[string]int{"node": 2, "port": 3, "setting": 4, "jobtargets": 1}}
	assert.Equal(t, "2 nodes, 3 ports, 5 other records", r.BriefContents())
}

func TestContentsNameTheUsersResources(t *testing.T) {
	r := &Report{Records: map[string]int{"node": 2, "deploytemplate": 3, "history": 7, "cursor": 1, "timeline": 4}}
	assert.Equal(t, "2 nodes, 0 ports, 3 deploy templates, 7 history entries, 5 other records", r.Contents())
}
