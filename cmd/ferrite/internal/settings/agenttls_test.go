// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnUnknownTLSVersionForAgentsOnlyWarns(t *testing.T) {
	for _, version := range []string{"1.1", "TLSv1.2"} {
		s := newSiteFolder(t, "[agent]\ntls_minimum_version = "+version).start()
		assert.Empty(t, s.String("agent.tls_minimum_version"))
		assert.Contains(t, strings.Join(Warnings(s), "\n"), `wanted 1.2 or 1.3, found "`+version)
	}
}
